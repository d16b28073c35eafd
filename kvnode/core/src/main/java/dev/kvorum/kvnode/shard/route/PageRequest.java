package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.Projection;
import dev.kvorum.kvnode.shard.machine.ScanRequest;
import dev.kvorum.kvnode.shard.machine.ScanResult;
import dev.kvorum.kvnode.shard.machine.ShardScan;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One page of a range, from all shards of its keyspace.
 *
 * @param ofShards the projection that the shards apply themselves
 * @param withoutKeyspace the outcome if the map has no such keyspace
 */
record PageRequest(
    ScanRequest request,
    Projection ofShards,
    Scanner scanner,
    ReplicaSelector replicas,
    ClusterMapWaiters waiters,
    Clock clock,
    Supplier<Outcome.Refusal> withoutKeyspace)
    implements RequestRetry.Request<PageRequest.Shards, ScanResult> {

  /**
   * The shards of a keyspace in one version of the map.
   *
   * @param owners the shards whose ranges cover all hashes
   * @param planned shards that may have taken a range over from one of the owners
   */
  record Shards(long mapVersion, List<ShardDescriptor> owners, List<ShardDescriptor> planned) {}

  @Override
  public Attempt<ScanResult> send(Shards shards, int attempt, long deadlineNanos) {
    Optional<ScanResult> page =
        scanner.page(
            shards.owners(),
            shards.planned(),
            request,
            (shard, part) ->
                scan(shard, attempt, shards.mapVersion(), part.with(ofShards), deadlineNanos));
    return page.<Attempt<ScanResult>>map(
            found ->
                new Attempt.Done<>(
                    found, !(found instanceof ScanResult.Refused(Outcome.NoLeader _))))
        .orElseGet(Attempt.NoLeader::new);
  }

  @Override
  public ScanResult timedOut() {
    return new ScanResult.Refused(new Outcome.NoLeader());
  }

  @Override
  public ScanResult withoutTarget() {
    return new ScanResult.Refused(withoutKeyspace.get());
  }

  /**
   * Asks the replicas of a shard in turn until one answers or the map changes: a newer one may not
   * have the shard.
   */
  private ShardScan scan(
      ShardDescriptor shard,
      int attemptsBefore,
      long mapVersion,
      ScanRequest part,
      long deadlineNanos) {
    for (int attempt = attemptsBefore; ; attempt++) {
      Shard replica = replicas.selectAny(shard, attempt);
      ShardScan scan = replica.scan(part, replicas.attemptUntil(deadlineNanos, attempt));
      boolean noLeader = scan instanceof ShardScan.Refused(Outcome.NoLeader _);
      replicas.answered(shard, replica, !noLeader);
      if (!noLeader || clock.nanos() - deadlineNanos >= 0) {
        return scan;
      }
      waiters.pause(mapVersion, 0);
      if (waiters.isNewerThan(mapVersion)) {
        return new ShardScan.KeyNotInShard();
      }
    }
  }
}
