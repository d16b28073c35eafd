package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.Awaited;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ReplicaSeen;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ObservedClusterTest {

  @Test
  void aNewLeaderlessReplicaIsShownAsCopyingAndWithoutALag() {
    var seen = new ReplicaSeen(true, 0, 0, Awaited.SWEEP, Optional.empty());
    assertEquals(new ReplicaSummary(true, 0, true, 0), ObservedCluster.summary(seen));
  }
}
