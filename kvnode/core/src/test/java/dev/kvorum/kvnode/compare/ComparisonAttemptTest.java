package dev.kvorum.kvnode.compare;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.peer.RequestOnlyPeers;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ComparisonAttemptTest {
  private static final long NODE_WITHOUT_REPLICAS = 99;

  private int requests;

  /** Such an answer unparks the thread before it has parked, which must not end its next pause. */
  @Test
  void itPausesBetweenRequestsThatAreAnsweredAtOnce() {
    Clock clock = Clock.SYSTEM;
    var node =
        new NodeContext(NODE_WITHOUT_REPLICAS, new ClusterMap(), null, new NoLeaders(), clock);
    var attempt =
        new ComparisonAttempt(
            ComparisonScheduleTest.formed(1).shard(1).orElseThrow(),
            ComparisonOptions.of(Optional.empty()),
            new ComparisonSender(node, new DeadlineWatch(clock), null),
            clock,
            () -> requests < 20);
    long begun = clock.nanos();

    assertThrows(ComparisonFailedException.class, attempt::run);

    Duration took = Duration.ofNanos(clock.nanos() - begun);
    assertTrue(took.toMillis() >= 18 * 20, "18 pauses have taken " + took);
  }

  private final class NoLeaders implements RequestOnlyPeers {
    @Override
    public PendingRequest request(long node, byte[] payload, PeerResponseHandler handler) {
      requests++;
      handler.answered(
          new PeerResponse.Replied(new ComparisonReply.NotLeader(OptionalLong.empty()).encode()));
      return () -> {};
    }
  }
}
