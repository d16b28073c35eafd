package dev.kvorum.kvnode.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.raft.LogPosition;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecoveredReplicaTest {

  @Test
  void eachEntryHasTheTermOfItsRun() {
    var base = new LogBase(1, new LogPosition(10, 2), null, null);
    var log =
        new RecoveredReplica(
            7, base, null, List.of(new LogPosition(11, 4), new LogPosition(13, 5)), List.of(), 14);
    assertEquals(
        List.of(2L, 4L, 4L, 5L, 5L),
        LongStream.rangeClosed(10, 14).map(log::termAt).boxed().toList());
  }
}
