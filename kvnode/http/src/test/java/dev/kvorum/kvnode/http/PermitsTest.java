package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.NodeReport.Traffic;
import dev.kvorum.kvnode.control.NodeReporter;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.NodeControl.SafeToStop;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Concurrent requests for permits to stop a node. */
class PermitsTest {

  /**
   * A client that times out asks again and gets the permit; the first request must not revoke it.
   */
  @Test
  void aRefusedRequestKeepsThePermitGrantedMeanwhile() throws Exception {
    var cluster = new FakeCluster();
    var looks = new AtomicInteger();
    var firstLooks = new CountDownLatch(1);
    var secondHasIt = new CountDownLatch(1);
    ClusterControl.StopCheck stopCheck =
        (_, _) -> {
          if (looks.getAndIncrement() > 0) {
            return new SafeToStop(true, List.of());
          }
          firstLooks.countDown(); // takes two seconds, as for a shard whose leader is silent
          try {
            secondHasIt.await();
            Thread.sleep(2_100);
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
          return new SafeToStop(false, List.of("shard 1: it has no leader"));
        };
    var control =
        new ClusterControl(
            cluster.map,
            new ClusterControl.RemoteCalls(
                (command, _) -> cluster.change(command),
                Optional::empty,
                stopCheck,
                cluster.levels,
                (_, _) -> List.of(),
                cluster.backups,
                cluster.control.outages(),
                cluster.overview),
            new NodeReporter(
                new LocalShards(Clock.SYSTEM, () -> true),
                Set::of,
                () -> false,
                () -> 0,
                _ -> new Traffic(0, 0, 0, 0, 0)),
            Clock.SYSTEM,
            () -> true,
            Optional.empty());
    var first = CompletableFuture.supplyAsync(() -> control.permits().request(FakeCluster.LAST));
    firstLooks.await();
    Thread.sleep(5);
    Object second = control.permits().request(FakeCluster.LAST);
    assertInstanceOf(AdminRequestOutcome.Permitted.class, second);
    secondHasIt.countDown();
    assertInstanceOf(AdminRequestOutcome.Unsafe.class, first.join());
    assertEquals(
        Optional.of(FakeCluster.LAST),
        cluster.state().permit().map(permit -> permit.node()),
        "the permit that was granted is still valid");
  }
}
