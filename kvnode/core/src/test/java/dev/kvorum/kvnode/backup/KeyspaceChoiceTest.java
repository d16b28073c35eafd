package dev.kvorum.kvnode.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.backup.SalvagedMap.KeyspaceState;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyspaceChoiceTest {

  /**
   * A disk is written as the last id that its map has given out, and then each keyspace named
   * {@code k} as id, phase and the version above which it was opened.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a drop              | 1, 1 OPEN 10    | 1, 1 DROPPED 10               | '' | k~1
          a drop for good     | 1, 1 OPEN 10    | 1                             | '' | k~1
          an undrop           | 1, 1 OPEN 20    | 1, 1 DROPPED 10               | 1  | ''
          a restore that runs | 1, 1 OPEN 10    | 2, 1 OPEN 10, 2 NEW 20        | 1  | k~2
          a replacement       | 1, 1 OPEN 10    | 2, 1 DROPPED 10, 2 OPEN 30    | 2  | k~1
          a map that lags     | 1, 1 OPEN 10    | 2, 1 OPEN 10, 2 OPEN 30       | 2  | k~1
          the old one returns | 2, 1 DROPPED 10, 2 OPEN 30 | 2, 1 OPEN 40, 2 DROPPED 30 | 1 | k~2
          a cancelled restore | 2, 1 OPEN 10    | 2, 1 OPEN 10, 2 NEW 20        | 1  | ''
          a new keyspace      | 0               | 1, 1 OPEN 10                  | 1  | ''
          """)
  void ruleB16_aNameBelongsToTheKeyspaceThatWasOpenedLast(
      String name, String one, String other, String serving, String leftOut) {
    List<SalvagedMap> disks = List.of(parse(one), parse(other));
    KeyspaceChoice choice = KeyspaceChoice.of(disks);
    assertEquals(choice, KeyspaceChoice.of(disks.reversed()), name);
    assertEquals(serving, join(choice.serving().values().stream().map(KeyspaceState::id)), name);
    assertEquals(leftOut, join(choice.leftOut().stream().map(Cut.LeftOut::name)), name);
  }

  private static String join(Stream<?> words) {
    return words.map(String::valueOf).collect(Collectors.joining(" "));
  }

  private static SalvagedMap parse(String text) {
    String[] parts = text.split(", ");
    return new SalvagedMap(
        1,
        Long.parseLong(parts[0]),
        Stream.of(parts)
            .skip(1)
            .map(part -> part.split(" "))
            .map(
                words ->
                    new KeyspaceState(
                        Long.parseLong(words[0]),
                        "k",
                        SalvagedMap.Phase.valueOf(words[1]),
                        Long.parseLong(words[2])))
            .toList());
  }
}
