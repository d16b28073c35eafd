package dev.kvorum.kvnode.shard.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage.Row;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MergedPageTest {

  private static final int KEYS = 8;

  @Test
  void hasTheNewerRowOfEachKeyInTheRangeOfBoth() {
    for (int seed = 0; seed < 1_000; seed++) {
      var random = new SplittableRandom(seed);
      int ownEnd = random.nextInt(1, KEYS + 1);
      int theirEnd = random.nextInt(1, KEYS + 1);
      int end = Math.min(ownEnd, theirEnd);
      TreeMap<Integer, Long> own = versions(random, ownEnd);
      TreeMap<Integer, Long> theirs = versions(random, theirEnd);
      var all = new TreeMap<>(own.headMap(end));
      theirs.headMap(end).forEach((key, version) -> all.merge(key, version, Math::max));
      var newer = new TreeMap<>(all);
      newer.entrySet().removeAll(own.entrySet());

      MergedPage merged = MergedPage.of(page(own, ownEnd), page(theirs, theirEnd));

      assertEquals(end, merged.page().covered().end()[0], "seed " + seed);
      assertEquals(List.copyOf(all.entrySet()), entries(merged.page().rows()), "seed " + seed);
      assertEquals(List.copyOf(newer.entrySet()), entries(merged.newer()), "seed " + seed);
    }
  }

  private static TreeMap<Integer, Long> versions(SplittableRandom random, int end) {
    var versions = new TreeMap<Integer, Long>();
    random
        .ints(random.nextInt(KEYS), 0, end)
        .forEach(key -> versions.put(key, random.nextLong(1, 4)));
    return versions;
  }

  private static RegisterPage page(Map<Integer, Long> versions, int end) {
    return new RegisterPage(
        new KeyRange(new byte[0], new byte[] {(byte) end}),
        versions.keySet().stream()
            .map(
                key ->
                    new Row(
                        new byte[] {key.byteValue()},
                        new RegisterValue(versions.get(key), Optional.empty())))
            .toList());
  }

  private static List<Map.Entry<Integer, Long>> entries(List<Row> rows) {
    return rows.stream().map(row -> Map.entry((int) row.key()[0], row.value().version())).toList();
  }
}
