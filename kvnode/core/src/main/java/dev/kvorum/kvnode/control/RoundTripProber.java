package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.clock.ClusterClock;
import dev.kvorum.kvnode.health.HealthMonitor;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.peer.RoundTrips;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Measures the round trips to the other nodes by pings, one at a time to each. The answers also
 * have their {@link NodePressure}, their health, their date and their running time.
 */
public final class RoundTripProber {

  private static final long INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

  /** While the round trip to a node is unknown, or its pressure changes quickly. */
  private static final long FIRST_INTERVAL_NANOS = Duration.ofMillis(50).toNanos();

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  private final NodeContext context;
  private final PeerNetwork peers;
  private final RoundTrips roundTrips;
  private final NodePressure pressure;
  private final HealthMonitor health;
  private final ClusterClock clock;
  private final Map<Long, SentPing> latest = new HashMap<>();
  private long nextCheck;

  private record SentPing(long atNanos, PendingRequest request, AtomicBoolean hasEnded) {}

  public RoundTripProber(
      NodeContext context,
      PeerNetwork peers,
      RoundTrips roundTrips,
      NodePressure pressure,
      HealthMonitor health,
      ClusterClock clock) {
    this.clock = clock;
    this.health = health;
    this.pressure = pressure;
    this.context = context;
    this.peers = peers;
    this.roundTrips = roundTrips;
    nextCheck = context.clock().nanos();
  }

  /** On the replica thread, at every tick. */
  public void tick(long now) {
    if (now - nextCheck < 0) {
      return;
    }
    nextCheck = now + FIRST_INTERVAL_NANOS;
    List<Long> nodes =
        context.map().state().map(ClusterState::nodes).orElse(List.of()).stream()
            .map(NodeInfo::id)
            .toList();
    latest.keySet().retainAll(nodes);
    roundTrips.retain(nodes);
    pressure.retain(nodes);
    clock.compare(nodes);
    for (long node : nodes) {
      if (node == context.self() || !isDue(node, now)) {
        continue;
      }
      if (peers.level(node).isPresent()) {
        ping(node);
      } else {
        pressure.silent(node);
      }
    }
  }

  private boolean isDue(long node, long now) {
    SentPing last = latest.get(node);
    if (last == null) {
      return true;
    }
    long age = now - last.atNanos();
    return last.hasEnded().get()
        ? age >= INTERVAL_NANOS || !roundTrips.isKnown(node) || pressure.isOutdated(node)
        : age >= TIMEOUT_NANOS;
  }

  private void ping(long node) {
    var hasEnded = new AtomicBoolean();
    long sentAt = context.clock().nanos();
    PendingRequest request =
        peers.request(
            node,
            new ClusterRequest.Ping().encode(),
            response -> {
              if (response instanceof PeerResponse.Replied(byte[] answer)) {
                roundTrips.record(node, context.clock().nanos() - sentAt);
                PingReply reply = PingReply.decode(answer);
                peers.answered(node, reply.runningSeconds());
                pressure.reported(node, reply.pressure());
                health.answered(node, reply.health());
                clock.heard(node, reply.date(), sentAt);
                context.local().returningPeers().answered(node);
              }
              hasEnded.set(true);
            });
    SentPing before = latest.put(node, new SentPing(sentAt, request, hasEnded));
    if (before != null && !before.hasEnded().get()) {
      before.request().cancel();
      pressure.silent(node);
    }
  }
}
