package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.nodes.NodeState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecentStartsTest {

  private static final long SECOND = 1_000_000_000;

  private final RecentStarts recentStarts = new RecentStarts();

  @Test
  void theNodesOfTheFirstLookAreOld() {
    assertEquals(Set.of(), recentStarts.recentlyStarted(List.of(node(1, 0), node(2, 7)), 0));
  }

  @Test
  void aRestartedNodeIsYoungForAWhile() {
    recentStarts.recentlyStarted(List.of(node(1, 0), node(2, 7)), 0);
    assertEquals(Set.of(2L), recentStarts.recentlyStarted(List.of(node(1, 0), node(2, 8)), SECOND));
    assertEquals(
        Set.of(2L), recentStarts.recentlyStarted(List.of(node(1, 0), node(2, 8)), 20 * SECOND));
    assertEquals(
        Set.of(), recentStarts.recentlyStarted(List.of(node(1, 0), node(2, 8)), 21 * SECOND));
  }

  @Test
  void aNodeThatJoinsIsYoungUnlessTheCoordinatorIsNew() {
    recentStarts.recentlyStarted(List.of(node(1, 0)), 0);
    assertEquals(Set.of(2L), recentStarts.recentlyStarted(List.of(node(1, 0), node(2, 0)), SECOND));
    assertEquals(
        Set.of(), recentStarts.recentlyStarted(List.of(node(1, 0)), SECOND), "it has left");
    recentStarts.forget();
    assertEquals(Set.of(), recentStarts.recentlyStarted(List.of(node(1, 0), node(3, 0)), SECOND));
  }

  private static NodeInfo node(long id, long boot) {
    return new NodeInfo(id, (int) id, "host:1", boot, "", NodeState.MEMBER);
  }
}
