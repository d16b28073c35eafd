package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A key is the length of its value; 0 is of another shard. */
class ReadGroupTest {

  @Test
  void itEndsBeforeAValueThatDoesNotFitUnlessThatIsTheFirst() {
    assertEquals(3, answered(() -> false, 3, 3, 4));
    assertEquals(2, answered(() -> false, 3, 3, 5, 1));
    assertEquals(1, answered(() -> false, 11, 1));
  }

  @Test
  void itEndsBeforeAKeyOfAnotherShard() {
    assertEquals(1, answered(() -> false, 1, 0, 1));
    assertEquals(0, answered(() -> false, 0, 1));
  }

  @Test
  void itReadsOneKeyAfterItsDeadline() {
    assertEquals(1, answered(() -> true, 1, 1));
  }

  /** The lock of key 1 ends while the group is read. */
  @ParameterizedTest
  @CsvSource({"1 2 1 3, Locked Found Locked Found", "2 1 3 1, Found Locked Found Locked"})
  void aLockedKeyStaysLockedForItsGroup(String keys, String outcomes) {
    var isLocked = new AtomicBoolean(true);
    List<Outcome.OfRead> read =
        new ReadGroup(
                Stream.of(keys.split(" ")).map(key -> new byte[Integer.parseInt(key)]).toList(), 10)
            .read(
                key ->
                    new ShardRead.Answered(
                        key.length == 1 && isLocked.getAndSet(false)
                            ? new Outcome.Locked()
                            : new Outcome.Found(key, 1, OptionalLong.empty())),
                () -> false);
    assertEquals(
        List.of(outcomes.split(" ")),
        read.stream().map(each -> each.getClass().getSimpleName()).toList());
  }

  private static int answered(BooleanSupplier isOverdue, int... keys) {
    return new ReadGroup(IntStream.of(keys).mapToObj(byte[]::new).toList(), 10)
        .read(
            key ->
                key.length == 0
                    ? new ShardRead.KeyNotInShard()
                    : new ShardRead.Answered(new Outcome.Found(key, 1, OptionalLong.empty())),
            isOverdue)
        .size();
  }
}
