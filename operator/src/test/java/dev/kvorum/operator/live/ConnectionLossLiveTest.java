package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.FlakyConnection;
import dev.kvorum.operator.Time;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An operator that has lost its connection to the API server sees the changes made meanwhile. */
@ExtendWith(K3s.class)
class ConnectionLossLiveTest {

  /** Longer than the deadline of a request. */
  private static final Duration OUTAGE = Duration.ofSeconds(15);

  @Test
  void seesWhatChangedWhileTheApiServerWasGone(LiveCluster liveCluster) throws Exception {
    sees(
        liveCluster,
        flakyConnection -> {
          flakyConnection.cut();
          liveCluster.patchSpec("{\"replicas\":4}");
          Time.pass(OUTAGE);
          flakyConnection.mend();
        });
  }

  @Test
  void seesWhatChangedWhileTheApiServerHung(LiveCluster liveCluster) throws Exception {
    sees(
        liveCluster,
        flakyConnection -> {
          flakyConnection.hush();
          liveCluster.patchSpec("{\"replicas\":4}");
          Time.pass(OUTAGE);
          flakyConnection.mend();
        });
  }

  @Test
  void seesWhatChangesAfterItsConnectionsWereForgotten(LiveCluster liveCluster) throws Exception {
    sees(
        liveCluster,
        flakyConnection -> {
          flakyConnection.forget();
          liveCluster.patchSpec("{\"replicas\":4}");
        });
  }

  private interface Trouble {
    void happens(FlakyConnection flakyConnection);
  }

  private static void sees(LiveCluster liveCluster, Trouble trouble) throws Exception {
    liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      trouble.happens(operator.wire());
      liveCluster.awaitDesiredState();
      assertEquals(List.of(0, 1, 2, 3), liveCluster.nodes().ordinals());
      Eventually.that("its watches live", operator::isHealthy, liveCluster::status);
      assertEquals(List.of(), liveCluster.nodes().changes());
    }
  }
}
