package dev.kvorum.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.client.route.Routes;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoutesMergeTest {
  private static Routes led(String cluster, String leader, long term) {
    return new Routes(cluster, "n", false, List.of(new Routes.Shard(1, 0, leader, term)));
  }

  @Test
  void theHigherTermOfOneClusterNamesTheLeader() {
    Routes known = led("c", "a", 5);

    assertEquals(known, led("c", "b", 4).after(known));
    assertEquals(known, led("c", Routes.UNKNOWN_NODE, 0).after(known));
    assertEquals(known, led("c", Routes.UNKNOWN_NODE, 5).after(known));
    for (Routes news :
        List.of(led("c", "b", 6), led("c", Routes.UNKNOWN_NODE, 6), led("new", "b", 1))) {
      assertEquals(news, news.after(known));
    }
  }

  @Test
  void hashesAreUnsignedAndAShardHasItsFirst() {
    Routes routes =
        Routes.of(
            List.of(
                Map.of("node", "n"),
                Map.of("shard", "3", "hashFrom", "2147483648"),
                Map.of("shard", "1", "hashFrom", "0"),
                Map.of("shard", "2", "hashFrom", "7")));

    assertEquals(
        List.of(1L, 1L, 2L, 2L, 3L, 3L),
        IntStream.of(0, 6, 7, Integer.MAX_VALUE, Integer.MIN_VALUE, -1)
            .mapToObj(hash -> routes.shardOf(hash).id())
            .toList());
  }

  @Test
  void theLinesOfAScanAreNoRoutes() {
    Map<String, String> row = Map.of("key", "a", "value", "x");
    assertThrows(IllegalArgumentException.class, () -> Routes.of(List.of(row, row)));
  }
}
