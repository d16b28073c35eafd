package dev.kvorum.kvnode.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RewrittenValuesTest {

  @ParameterizedTest
  @CsvSource({"1, 10, 10", "32, 10, 320", "33, 10, 330", "200, 10, 2000", "200, 100000, 1064960"})
  void manyTouchesCountWithTheSizeOfTheirValues(int count, int valueBytes, int expected) {
    List<Transaction.Op> touches =
        IntStream.range(0, count)
            .<Transaction.Op>mapToObj(
                i ->
                    new Command.Touch(new byte[] {(byte) i}, 1, Condition.ALWAYS, Optional.empty()))
            .toList();
    var values =
        new RewrittenValues(
            (_, _, _) -> new Outcome.Found(new byte[valueBytes], 1, OptionalLong.empty()));

    assertEquals(
        expected,
        values.bytes(
            new WriteStage.Write("default", new Transaction(touches, Optional.empty()), 0, 0)));
  }
}
