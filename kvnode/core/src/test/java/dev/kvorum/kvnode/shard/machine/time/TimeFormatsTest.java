package dev.kvorum.kvnode.shard.machine.time;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The bytes of logged dates and gaps, which other versions read, stay as they are. */
class TimeFormatsTest {

  @Test
  void commandsAreAsTheyWere() {
    var date = new AgreedDate(1_700_000_000_000L, DateJumps.NONE.plus(5, 6), 7);
    List<TimeCommand> commands =
        List.of(
            new TimeCommand.LogDate(Optional.of(date), 500),
            new TimeCommand.LogDate(Optional.empty(), 2),
            TimeCommand.Decision.COUNT,
            TimeCommand.Decision.DISMISS);
    check("time-command.hex", commands, TimeCommand::encode, TimeCommand::decode);
  }

  @Test
  void statesAreAsTheyWere() {
    List<TimeGap> gaps =
        Stream.of(TimeGap.Phase.values())
            .map(phase -> new TimeGap(HashRange.ALL, 1, 2, phase, 3, bytes("row"), StepBack.NONE))
            .toList();
    List<TimeState> states =
        List.of(
            TimeState.NONE.withDate(4, -5),
            new TimeState(Optional.empty(), gaps, 9, Optional.empty()));
    check("shard-time.hex", states, TimeState::encode, TimeState::decode);
  }

  @Test
  void theCommandAndTheStateWithAHistoryAreAsTheyWere() {
    var date = new AgreedDate(1_700_000_000_000L, DateJumps.NONE.plus(5, 6), 7);
    List<TimeCommand> commands = List.of(new TimeCommand.LogDateWithHistory(date, 500));
    check("time-command-with-history.hex", commands, TimeCommand::encode, TimeCommand::decode);
    var gap = TimeGap.unmeasured(HashRange.ALL, 1, 2, new StepBack(4, 3));
    var history =
        new DateHistory(new StepBack(6, 5), List.of(new DateHistory.CountedOutage(7, 8, 9)));
    var state = new TimeState(Optional.empty(), List.of(gap), 10, Optional.of(history));
    check("shard-time-with-history.hex", List.of(state), TimeState::encode, TimeState::decode);
  }

  @Test
  void aValueThatWasWrittenDuringAGapIsAsItWas() {
    var value = new StoredValue(7, 3_000, 2_000, 1_000, new byte[0]);
    check("stamped-value.hex", List.of(value), StoredValue::encode, StoredValue::decode);
  }

  /** Each sample is also read back whole, and refused if it is cut anywhere. */
  private static <T> void check(
      String file, List<T> samples, Function<T, byte[]> encode, Function<byte[], T> decode) {
    var all = new WireBuffer();
    for (T sample : samples) {
      byte[] encoded = encode.apply(sample);
      all.bytes(encoded);
      assertArrayEquals(encoded, decode.andThen(encode).apply(encoded));
      for (int length = 0; length < encoded.length; length++) {
        byte[] cut = Arrays.copyOf(encoded, length);
        assertThrows(IllegalArgumentException.class, () -> decode.apply(cut));
      }
    }
    GoldenFiles.SHARD.check(file, all.done());
  }
}
