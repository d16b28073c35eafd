package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.register.RegisterCommand;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterReader;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state that all requests share which this node coordinates.
 *
 * @param movedBytes the node's counter, to which sweeps add the keys and values that they fetch
 */
public record CoordinatorContext(
    NodeContext node, ReplicaCalls calls, VersionClock versions, MovedBytes movedBytes) {

  public CoordinatorContext(
      NodeContext node,
      DeadlineWatch watch,
      ReplicaService here,
      VersionClock versions,
      MovedBytes movedBytes) {
    this(node, new ReplicaCalls(node, watch, here), versions, movedBytes);
  }

  /** Then a request begins anew, maybe with a newer map: an answer may be lost. */
  static final long ATTEMPT_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long NANOS_PER_MILLI = 1_000_000;

  long attemptUntil(long deadlineNanos) {
    long until = node.clock().nanos() + ATTEMPT_NANOS;
    return until - deadlineNanos < 0 ? until : deadlineNanos;
  }

  /** Empty until a replica here has applied its log, and entered the epoch of the map. */
  Optional<ShardDescriptor> shardOf(RaftReplica replica) {
    return node.map()
        .shard(replica.shard())
        .filter(_ -> replica.isOnlyMemberWithAllApplied())
        .filter(shard -> new RegisterReader(replica.machine()).epoch() == shard.epoch());
  }

  /**
   * The first keys of a group, as far as the shard of the first one owns them. That is all of them
   * unless a restore has replaced the keyspace since they were grouped.
   */
  static List<byte[]> firstOwnedBy(ShardDescriptor shard, List<byte[]> keys) {
    int owned = 1;
    while (owned < keys.size() && shard.range().contains(PartitionKey.hash(keys.get(owned)))) {
      owned++;
    }
    return keys.subList(0, owned);
  }

  /** A request to store clients' values, or deletions, with their versions. */
  ReplicaRequest.Store write(
      ShardDescriptor shard, List<RegisterPage.Row> rows, long deadlineNanos) {
    return store(
        shard, new RegisterCommand.Write(shard.epoch(), rows), areDeletions(rows), deadlineNanos);
  }

  /** The same, of values that a replica or a backup has already. */
  ReplicaRequest.Store copy(
      ShardDescriptor shard, List<RegisterPage.Row> rows, long deadlineNanos) {
    return store(
        shard, new RegisterCommand.Copy(shard.epoch(), rows), areDeletions(rows), deadlineNanos);
  }

  private static boolean areDeletions(List<RegisterPage.Row> rows) {
    return rows.stream().allMatch(RegisterPage.Row::isDeletion);
  }

  /**
   * @param deletes whether it is done on a full disk, too
   */
  ReplicaRequest.Store store(
      ShardDescriptor shard, RegisterCommand command, boolean deletes, long deadlineNanos) {
    long remainingMillis = (deadlineNanos - node.clock().nanos()) / NANOS_PER_MILLI;
    return new ReplicaRequest.Store(
        shard.id(), shard.epoch(), (int) Math.max(1, remainingMillis), deletes, command.encode());
  }

  /**
   * A new version; empty if this node can't give one now.
   *
   * @param above a time that others have shown
   */
  OptionalLong nextVersion(long above, long deadlineNanos) {
    long number =
        node.map()
            .state()
            .flatMap(state -> state.node(node.self()))
            .map(NodeInfo::number)
            .orElse(0L);
    return number == 0
        ? OptionalLong.empty()
        : versions.next(
            above,
            number,
            node.local().health().own().isDisabled() ? node.clock().nanos() : deadlineNanos);
  }
}
