package dev.kvorum.kvnode.watch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WatchCursorTest {
  private static final long MIDDLE = HashRange.END / 2;

  private static WatchCursor cursor(long lower, long upper) {
    return new WatchCursor(
        7,
        List.of(
            new WatchPosition(new HashRange(0, MIDDLE), lower, lower + 3),
            new WatchPosition(new HashRange(MIDDLE, HashRange.END), upper, upper + 3)));
  }

  @Test
  void aCursorSurvivesFormattingAndParsing() {
    WatchCursor cursor = cursor(1L << 51, 0);
    assertEquals(Optional.of(cursor), WatchCursor.parse(cursor.text()));
  }

  @Test
  void equalPositionsAreOne() {
    WatchCursor joined = WatchCursor.parse(cursor(5, 5).text()).orElseThrow();
    assertEquals(List.of(new WatchPosition(HashRange.ALL, 5, 8)), joined.positions());
  }

  @Test
  void aChangedOrCutTextIsNone() {
    assertChangedOrCutTextsAreNone(cursor(1_000_000, 2).text(), WatchCursor::parse);
  }

  @Test
  void aListCursorKeepsItsKeyAndIsNoCursorOfChanges() {
    byte[] prefix = {'a'};
    byte[] key = {'a', 0, -1, '.', 0};
    String text = new ListCursor(cursor(1_000_000, 2), prefix, key).text();
    ListCursor parsed = ListCursor.parse(text, prefix).orElseThrow();
    assertEquals(cursor(1_000_000, 2), parsed.changes());
    assertArrayEquals(key, parsed.restOf(KeyRange.ALL).start());
    assertEquals(Optional.empty(), WatchCursor.parse(text));
    assertChangedOrCutTextsAreNone(text, other -> ListCursor.parse(other, prefix));
  }

  private static void assertChangedOrCutTextsAreNone(
      String text, Function<String, Optional<?>> parse) {
    for (int end = 0; end < text.length(); end++) {
      assertEquals(Optional.empty(), parse.apply(text.substring(0, end)));
    }
    var random = new SplittableRandom(1);
    for (int i = 0; i < 2_000; i++) {
      var changed = new StringBuilder(text);
      int at = random.nextInt(text.length() - 1); // a part's last character has unused bits
      char other = "AZaz09-_ é".charAt(random.nextInt(10));
      if (text.charAt(at) != other && text.charAt(at + 1) != '.') {
        changed.setCharAt(at, other);
        assertEquals(Optional.empty(), parse.apply(changed.toString()));
      }
    }
  }

  /** A header has 16 KiB at most, and proxies often half of that. */
  @Test
  void oneOfTheMostShardsFitsIntoAHeader() {
    List<HashRange> shards = HashRange.even(256);
    var largest =
        new WatchCursor(
            1_000,
            IntStream.range(0, shards.size())
                .mapToObj(i -> new WatchPosition(shards.get(i), (1L << 52) + i, (1L << 52) + i))
                .toList());
    assertTrue(largest.text().length() < 6_000, () -> largest.text().length() + " characters");
  }

  @Test
  void aCursorHasSeenAllThatAnotherOneHasSeen() {
    var before = new WatchCursor(1, List.of(new WatchPosition(HashRange.ALL, 2, 4)));
    var after = new WatchCursor(1, List.of(new WatchPosition(HashRange.ALL, 3, 5)));
    assertEquals(
        List.of(new WatchPosition(HashRange.ALL, 2, 5)), before.havingSeen(after).positions());
  }
}
