package dev.kvorum.kvnode.sim.mutants;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.OperationPhase;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.Effects;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.shard.leaderless.LeaderlessStore;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.register.RegisterCommand;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/** Wrong code that a {@link Mutation} puts in the place of a call. */
public final class BrokenCode {

  private static final KeyRange NO_KEYS = new KeyRange(new byte[] {1}, new byte[] {1});

  private BrokenCode() {}

  /** Repeats a failed force, as if that helped. */
  public static void forceAgain(DiskFile file) throws IOException {
    try {
      file.force();
    } catch (IOException e) {
      file.force();
    }
  }

  /** Writes the term of a hard state to the disk, but not its vote. */
  public static Optional<HardState> withoutVote(Effects.Persist persist) {
    return persist.hardState().map(state -> new HardState(state.term(), HardState.NOBODY));
  }

  /** Stands for the tenant of every request. */
  public static Tenant oneTenant() {
    return new Tenant("everybody", "");
  }

  /** Takes the rows of any one replica. */
  public static ScanResult scanOneReplica(
      LeaderlessStore store, long keyspace, ScanRequest request, long deadlineNanos) {
    return store.scanById(
        keyspace, request.with(new Consistency.Stale(Optional.empty())), deadlineNanos);
  }

  /** Lets a frozen shard serve its keys. */
  public static boolean servesThoughFrozen(ShardState state, int hash) {
    return state.range().contains(hash);
  }

  /** Finds a merge that is already decided, too. */
  public static Optional<Merge> mergeInAnyPhase(
      ClusterState state, long operation, OperationPhase phase) {
    return state.merges().filter(merge -> merge.id() == operation).findFirst();
  }

  /** Advances the stamp to the donor's, but not the version. */
  public static Counters withOwnVersion(Counters own, Counters donor) {
    return new Counters(own.version(), Math.max(own.stampMillis(), donor.stampMillis()));
  }

  /** Encodes counters with the stamp, but without the version. */
  public static byte[] withoutVersion(Counters counters) {
    return ByteBuffer.allocate(1 + 2 * Long.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put((byte) 1)
        .putLong(0)
        .putLong(counters.stampMillis())
        .array();
  }

  /** Takes a copy for one of the epoch that the replica is in. */
  public static RegisterCommand copyInAnyEpoch(
      RegisterCommand command, Optional<ShardState> state) {
    return command instanceof RegisterCommand.Copy copy && state.isPresent()
        ? new RegisterCommand.Copy(state.get().epoch(), copy.rows())
        : command;
  }

  /** Whether the replica has applied a read index that it asked for in the last 100 ms. */
  public static boolean hasRecentIndex(RaftReplica replica, Clock clock) {
    return clock.nanos() - replica.freshAsOfNanos() < 100_000_000;
  }

  /** Notices only that a history is turned on. */
  public static boolean beginsHistory(ShardSettings settings, ShardSettings before) {
    return settings.historyMillis() > 0 && before.historyMillis() == 0;
  }

  public static KeyRange withoutDecisions(RowKind kind, HashRange shard) {
    return kind == RowKind.DECISION ? NO_KEYS : kind.keysOf(shard);
  }

  public static KeyRange withoutIdempotencyKeys(RowKind kind, HashRange shard) {
    return kind == RowKind.IDEMPOTENCY_KEY ? NO_KEYS : kind.keysOf(shard);
  }
}
