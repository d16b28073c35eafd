package dev.kvorum.kvnode.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.ComparisonCommand.Attempt;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ComparisonScheduleTest {
  private static final long AT = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;
  private static final long NONE = -1;

  private ComparisonSchedule schedule = new ComparisonSchedule(Optional.of(Duration.ofDays(1)));
  private ClusterState state = formed(2);

  static ClusterState formed(int shards) {
    List<BootstrapRecord.Member> members =
        IntStream.range(0, 3)
            .mapToObj(i -> new BootstrapRecord.Member(i, i + 1, "n" + i + ":1"))
            .toList();
    return ClusterMap.initialState(
        new BootstrapRecord(
            BootstrapRecord.FORMAT, new UUID(1, 2), members, shards, 3, EngineKind.MEMORY));
  }

  @Test
  void aNewLeaderOfMetaWaitsTenMinutesUnlessItIsAsked() {
    assertEquals(Optional.empty(), schedule.next(state, AT, 599_999));
    assertEquals(state.shard(1), schedule.next(state, AT, 600_000));
    state = new ComparisonCommand.Requested().next(state);
    assertEquals(state.shard(1), schedule.next(state, AT, 0));
  }

  @Test
  void theOldestResultIsRenewedAfterTheInterval() {
    compared(2, AT);
    compared(1, AT + HOUR);
    assertEquals(NONE, next(AT + 24 * HOUR - 1));
    assertEquals(2, next(AT + 26 * HOUR));
    assertEquals(2, next(AT - 365 * 24 * HOUR), "the clock was set back");
  }

  @Test
  void thePauseDoublesWithEachFailureButARequestEndsIt() {
    compared(2, AT);
    for (long pause = HOUR; pause <= 4 * HOUR; pause *= 2) {
      state = new ComparisonCommand.Failed(attempt(1), AT, "silent").next(state);
      assertEquals(NONE, next(AT + pause - 1));
      assertEquals(1, next(AT + pause));
    }
    state = new ComparisonCommand.Requested().next(state);
    assertEquals(1, next(AT));
  }

  @Test
  void withoutAnIntervalOnlyRequestsCount() {
    schedule = new ComparisonSchedule(Optional.empty());
    assertEquals(NONE, next(AT));
    state = new ComparisonCommand.Requested().next(state);
    compared(1, AT);
    assertEquals(2, next(AT));
    compared(2, AT);
    assertEquals(NONE, next(AT + 1000 * HOUR));
  }

  @Test
  void aShardThatIsBeingChangedWaits() {
    ShardDescriptor shard = state.shard(1).orElseThrow();
    long replica = shard.voters().getFirst().replica();
    state = new MemberCommand.BeginReplace(1, shard.epoch(), replica, "asked", AT).next(state);
    assertEquals(2, next(AT));
  }

  private long next(long nowMillis) {
    return schedule.next(state, nowMillis, HOUR).map(ShardDescriptor::id).orElse(NONE);
  }

  private Attempt attempt(long shard) {
    return Attempt.of(state, state.shard(shard).orElseThrow());
  }

  private void compared(long shard, long atMillis) {
    state =
        new ComparisonCommand.Compared(attempt(shard), atMillis, List.of(), List.of()).next(state);
  }
}
