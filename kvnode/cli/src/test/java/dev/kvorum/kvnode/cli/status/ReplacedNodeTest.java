package dev.kvorum.kvnode.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ReplacedNodeTest {

  @Test
  void aReplacedNodeIsMarked() {
    List<Member> members =
        List.of(member("1", "a", "dead"), member("2", "b", "dead"), member("3", "b", "ready"));
    ClusterView view = ClusterView.of(List.of(), members);
    assertEquals(
        List.of("a", "b(replaced)", "b"),
        members.stream().map(Member::id).map(view::nameOf).toList());
  }

  private static Member member(String id, String name, String state) {
    return new Member(id, name, state, "", OptionalLong.empty(), id.equals("2"));
  }
}
