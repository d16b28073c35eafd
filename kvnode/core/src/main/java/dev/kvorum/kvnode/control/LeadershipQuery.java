package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.NodeReport.ShardReport;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.TransferChoice.Leadership;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Asks all nodes of a shard at once who leads it, and how far the others are. It needs no replica
 * on this node, and no meta leader. Blocks for 2 s at most.
 */
public record LeadershipQuery(NodeContext node, DeadlineWatch deadlines, NodeReporter own)
    implements Function<ShardDescriptor, Optional<Leadership>> {

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  private record Claim(long node, ShardReport report) {}

  /** Empty if no node says that it leads. */
  @Override
  public Optional<Leadership> apply(ShardDescriptor shard) {
    long deadline = node.clock().nanos() + TIMEOUT_NANOS;
    Map<Long, CompletableFuture<PeerResponse>> open = new HashMap<>();
    for (long other : shard.nodes()) {
      if (other != node.self()) {
        var answer = new CompletableFuture<PeerResponse>();
        byte[] request = new ClusterRequest.GetNodeReport(0).encode();
        deadlines.request(node.peers(), other, request, deadline, answer::complete);
        open.put(other, answer);
      }
    }
    Map<Long, NodeReport> reports = new HashMap<>();
    open.forEach(
        (other, answer) -> {
          if (answer.join() instanceof PeerResponse.Replied(byte[] payload)) {
            MetaJson.decodeIfKnown(payload, NodeReport.class)
                .ifPresent(report -> reports.put(other, report));
          }
        });
    reports.put(node.self(), own.report(0));
    return of(shard, reports);
  }

  /** The highest term counts: a deposed leader may not know yet that it is. */
  static Optional<Leadership> of(ShardDescriptor shard, Map<Long, NodeReport> reports) {
    return reports.entrySet().stream()
        .flatMap(
            report -> report.getValue().led().stream().map(led -> new Claim(report.getKey(), led)))
        .filter(claim -> claim.report().shard() == shard.id())
        .max(Comparator.comparingLong(claim -> claim.report().term()))
        .map(claim -> new Leadership(claim.node(), lags(shard, claim.report(), reports)));
  }

  /**
   * The leader of a quiescent shard counts dead replicas as heard, so their nodes must answer, too.
   */
  private static Map<Long, Long> lags(
      ShardDescriptor shard, ShardReport led, Map<Long, NodeReport> reports) {
    Map<Long, Long> lags = new HashMap<>();
    for (Placement voter : shard.voters()) {
      NodeReport report = reports.get(voter.node());
      NodeReport.MemberReport member = led.members().get(voter.replica());
      if (report != null && !report.stopping() && member != null && member.heard()) {
        lags.put(voter.node(), member.lag());
      }
    }
    return lags;
  }
}
