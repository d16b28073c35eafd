package dev.kvorum.kvnode.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.LogPosition;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogOutlineTest {

  /**
   * A log is written as term/index of the first known entry of each term, of its end and of its
   * last committed entry. A {@code !} marks a log whose node has noted a contradiction.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a shorter log                   | 2/1 2/5 2/5  | 2/1 3/7 3/9 0/0 | CONTINUED
          a log from before a compaction  | 2/1 2/5 2/5  | 3/7 3/9 3/7     | CONTINUED
          a deposed leader                | 2/1 2/9 2/5  | 2/1 3/6 3/7 0/0 | END_DIFFERS
          an overwritten end              | 2/1 2/6 2/5  | 2/1 3/6 3/9 3/9 | END_DIFFERS
          an overwritten committed entry  | 2/1 2/6 2/6  | 2/1 3/6 3/9 0/0 | FORKED
          committed beyond the newer log  | 2/1 2/9 2/9  | 3/6 3/7 0/0     | FORKED
          a term above a compacted one    | 3/1 3/5 3/5  | 2/7 4/8 4/9 0/0 | FORKED
          a committed entry without term  | 2/1 2/5 0/5  | 2/1 3/6 3/9 0/0 | CONTINUED
          a noted contradiction           | 2/1 2/5 0/0! | 3/7 3/9 3/7     | FORKED
          the same log despite such a note| 2/1 2/5 0/0! | 2/1 2/5 0/0     | CONTINUED
          a note on the newer disk        | 2/1 2/9 2/5  | 3/6 3/7 0/0!    | FORKED
          """)
  void ruleB15_aLogIsForkedIfTheNewerOneLacksWhatItHasCommitted(
      String name, String older, String newer, LogOutline.Fit expected) {
    assertEquals(expected, parse(older).fitTo(parse(newer)), name);
  }

  @Test
  void anEngineThatIsAheadOfItsDamagedLogCountsByItsIndex() {
    LogOutline damaged = parse("3/9 3/9 0/9");
    LogOutline shorter = parse("3/1 4/5 4/8 4/7");
    assertTrue(damaged.compareTo(shorter) > 0 && shorter.compareTo(damaged) < 0);
    assertEquals(LogOutline.Fit.CONTINUED, shorter.fitTo(damaged));
  }

  private static LogOutline parse(String text) {
    List<LogPosition> positions =
        Stream.of(text.replace("!", "").split(" "))
            .map(word -> new LogPosition(word.charAt(2) - '0', word.charAt(0) - '0'))
            .toList();
    int terms = positions.size() - 2;
    return new LogOutline(
        positions.subList(0, terms),
        positions.get(terms),
        positions.getLast(),
        List.of(),
        text.endsWith("!"));
  }
}
