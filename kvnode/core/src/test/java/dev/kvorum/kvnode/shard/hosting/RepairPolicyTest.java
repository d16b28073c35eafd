package dev.kvorum.kvnode.shard.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.meta.nodes.NodeHealth.Repair;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepairPolicyTest {

  @ParameterizedTest
  @ValueSource(longs = {-50, 273})
  void aRepairUnderAWrongDateErasesNoEarlierOnes(long years) {
    var disk = new SimDisk(1);
    var clock = new FakeClock();
    var policy = new RepairPolicy(RepairOptions.of(true), disk, clock);
    IntStream.range(0, 3).forEach(_ -> policy.count());
    long error = Duration.ofDays(365 * years).toMillis();

    clock.jumpMillis(error);
    policy.count();
    clock.jumpMillis(-error);

    assertEquals(Repair.TOO_OFTEN, new RepairPolicy(RepairOptions.of(true), disk, clock).judge());
  }
}
