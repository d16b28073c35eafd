package dev.kvorum.kvnode.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeHealth.Disk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Node 0 of three, whose disk the test plays. */
class HealthMonitorTest {
  private static final long STEP = Duration.ofMillis(50).toNanos();
  private final KnownHealth known = new KnownHealth();
  private long nanos;
  private long pausedNanos;
  private long syncMillis = 1;
  private long syncMillisOfOthers = 1;
  private long probedAt;
  private Runnable probe;
  private final HealthMonitor monitor =
      new HealthMonitor(
          100,
          1,
          map(),
          known,
          new HealthMonitor.Sources(
              new Clock() {
                @Override
                public long nanos() {
                  return nanos;
                }

                @Override
                public long wallMillis() {
                  return 0;
                }
              },
              () -> pausedNanos,
              done -> {
                probe = done;
                probedAt = nanos;
              },
              _ -> true,
              () -> new HealthMonitor.Damage(List.of(), "", List.of()),
              List::of));

  @Test
  void aDiskHangsUntilItIsQuickAgain() {
    syncMillis = 8_000;
    assertEquals(Disk.OK, after(4).disk());
    assertEquals(Disk.HUNG, after(3).disk());
    assertEquals(
        Disk.HUNG, after(3).disk(), "one write has returned, and the next one takes as long");
    syncMillis = 1;
    assertEquals(Disk.OK, after(20).disk());
  }

  @Test
  void aDiskIsSlowOnlyBesideFasterOnes() {
    syncMillis = 400;
    syncMillisOfOthers = 300;
    assertEquals(Disk.OK, after(20).disk());
    syncMillisOfOthers = 5;
    assertEquals(Disk.SLOW, after(1).disk());
    syncMillis = 5;
    assertEquals(Disk.SLOW, after(5).disk(), "leaders don't return at once");
    assertEquals(Disk.OK, after(10).disk());
  }

  @Test
  void oneLongPauseIsNeitherAHungDiskNorStarvation() {
    syncMillis = 100;
    while (probe == null) {
      step();
    }
    nanos += 200 * STEP;
    pausedNanos += 200 * STEP;
    monitor.tick(nanos);
    assertEquals(Optional.empty(), known.own().sickness());
  }

  private NodeHealth after(int seconds) {
    for (int i = 0; i < 20 * seconds; i++) {
      step();
    }
    return known.own();
  }

  private void step() {
    nanos += STEP;
    if (probe != null && nanos - probedAt >= Duration.ofMillis(syncMillis).toNanos()) {
      probe.run();
      probe = null;
    }
    var other =
        new NodeHealth(
            1,
            Disk.OK,
            syncMillisOfOthers,
            0,
            List.of(),
            List.of(),
            List.of(),
            "",
            List.of(),
            List.of());
    monitor.answered(101, Optional.of(other));
    monitor.answered(102, Optional.of(other));
    monitor.tick(nanos);
  }

  private static ClusterMap map() {
    var map = new ClusterMap();
    map.update(
        ClusterMap.initialState(
            new BootstrapRecord(
                BootstrapRecord.FORMAT,
                new UUID(1, 2),
                IntStream.range(0, 3)
                    .mapToObj(i -> new BootstrapRecord.Member(i, 100 + i, "h:1"))
                    .toList(),
                1,
                3,
                EngineKind.MEMORY)));
    return map;
  }
}
