package dev.kvorum.kvnode.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.backup.RecoveryPlan.Candidate;
import dev.kvorum.kvnode.meta.Survivor;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.replica.LogEnd;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SurvivorChoiceTest {

  /**
   * A survivor is written as its name, shard, hashes, term/index, version, and perhaps a trait. The
   * result lists the hashes of each chosen one. A capital name is on another node, and has missed
   * the split of its shard.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the later term wins      | a 1 0-8 2/9 9, b 1 0-8 3/5 5                          | 0-8 b
          the longer log wins      | a 1 0-8 2/9 9, b 1 0-8 2/5 5                          | 0-8 a
          a sound one wins         | a 1 0-8 2/9 9 suspect, b 1 0-8 2/5 5                  | 0-8 b
          a suspect is the last    | a 1 0-8 2/9 9 suspect, b 1 0-8 2/9 9 DAMAGED          | 0-8 a
          refused ones give none   | a 1 0-8 2/9 9 STUCK, b 1 0-8 2/9 9 INCOMPLETE         | ''
          a child beats a parent   | a 1 0-8 2/99 99, c 2 4-8 1/2 7                        | 0-4 a, 4-8 c
          an older log fills a gap | a 1 0-4 2/9 9, b 1 0-8 2/5 5                          | 0-4 a, 4-8 b
          before a merge           | r 1 0-4 2/9 9, d 2 4-8 1/5 20 frozen                  | 0-4 r, 4-8 d
          after a merge            | r 1 0-8 2/9 21, d 2 4-8 1/5 20 frozen, e 2 4-8 1/4 20 | 0-8 r
          a donor beats its parent | p 1 0-8 2/9 9, d 2 4-8 1/5 20 frozen                  | 0-4 p, 4-8 d
          a deposed parent         | P 1 0-8 2/99 99, d 2 4-8 1/5 20 frozen                | 0-4 P, 4-8 d
          an uncommitted split     | a 1 0-4 2/9 9, c 2 4-8 0/1 9, b 1 0-8 3/5 5           | 0-8 b
          a split in the last log  | a 1 0-4 3/9 9, c 2 4-8 0/1 9, b 1 0-8 3/5 5           | 0-4 a, 4-8 c
          """)
  void ruleD7_eachHashComesFromTheNewestUsableSurvivor(String name, String all, String expected) {
    List<Candidate> candidates = Stream.of(all.split(", ")).map(SurvivorChoiceTest::parse).toList();
    assertEquals(expected, chosen(candidates), name);
    assertEquals(expected, chosen(candidates.reversed()), name);
  }

  private static String chosen(List<Candidate> candidates) {
    return SurvivorChoice.of(candidates).stream()
        .map(
            piece ->
                "%d-%d %c"
                    .formatted(
                        piece.range().from(),
                        piece.range().to(),
                        (char) piece.copy().survivor().replica()))
        .collect(Collectors.joining(", "));
  }

  private static Candidate parse(String text) {
    String[] words = (text + " sound").split("[ /-]");
    long[] numbers = Stream.of(words).skip(1).limit(6).mapToLong(Long::parseLong).toArray();
    String trait = words[7];
    var range = new HashRange(numbers[1], numbers[2]);
    boolean isAway = Character.isUpperCase(text.charAt(0));
    HashRange fenced = isAway ? new HashRange(0, 4) : range;
    return new Candidate(
        new Survivor(
            0, numbers[0], fenced, words[0].charAt(0), isAway ? 2 : 1, trait.equals("suspect")),
        new SurvivorReport(
            SurvivorReport.Condition.valueOf(trait.matches("[A-Z]+") ? trait : "COMPLETE"),
            new LogEnd(new LogPosition(numbers[4], numbers[3]), 0),
            Optional.of(range),
            trait.equals("frozen"),
            numbers[5],
            0));
  }
}
