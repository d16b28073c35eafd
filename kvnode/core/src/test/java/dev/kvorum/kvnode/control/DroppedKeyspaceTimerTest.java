package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Hours are counted one by one, and anew by each coordinator. */
class DroppedKeyspaceTimerTest {
  private static final long HOUR_NANOS = 3_600_000_000_000L;

  private final DroppedKeyspaceTimer hours = new DroppedKeyspaceTimer(3_600_000);

  private static List<Keyspace> dropped(long hoursLeft) {
    var closed = new ShardSettings(0, true, 0, 0);
    return List.of(
        new Keyspace(
            "a~7",
            EngineKind.MEMORY,
            3,
            1,
            7,
            0,
            closed,
            0,
            false,
            hoursLeft,
            KeyspaceMode.RAFT,
            false,
            false,
            0,
            Standby.NONE,
            Handover.NONE),
        new Keyspace(
            "b",
            EngineKind.MEMORY,
            3,
            1,
            8,
            0,
            closed,
            0,
            false,
            hoursLeft,
            KeyspaceMode.RAFT,
            false,
            false,
            0,
            Standby.NONE,
            Handover.NONE));
  }

  @Test
  void anHourIsOverAfterAnHour() {
    assertEquals(Set.of(), hours.over(dropped(2), 5));
    assertEquals(Set.of(), hours.over(dropped(2), HOUR_NANOS));
    assertEquals(Set.of(7L), hours.over(dropped(2), HOUR_NANOS + 5));
    assertEquals(Set.of(), hours.over(dropped(1), HOUR_NANOS + 6), "the next hour has begun");
    assertEquals(Set.of(7L), hours.over(dropped(1), 2 * HOUR_NANOS + 6));
    assertEquals(Set.of(), hours.over(dropped(0), 9 * HOUR_NANOS));
  }

  @Test
  void aNewCoordinatorBeginsTheHourAnew() {
    hours.over(dropped(2), 0);
    hours.forget();
    assertEquals(Set.of(), hours.over(dropped(2), HOUR_NANOS));
    assertEquals(Set.of(7L), hours.over(dropped(2), 2 * HOUR_NANOS));
  }
}
