package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.transfer.KeyTransfer;
import dev.kvorum.kvnode.engine.transfer.SourceEngine;
import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.log.Dependency;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.hosting.OriginPlanner.Content;
import dev.kvorum.kvnode.shard.hosting.OriginPlanner.Source;
import dev.kvorum.kvnode.shard.hosting.ReplicaOpener.Origin;
import dev.kvorum.kvnode.shard.machine.ChildOrigin;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardLineage;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.ShiftedEngine;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Changes the engines of a node as splits, merges and {@link OriginPlanner} demand.
 *
 * @param review checks again which replicas may be opened or removed now
 */
record LineageExecutor(
    LocalLineage lineage, Dependencies dependencies, ReplicaContext context, Runnable review)
    implements ShardLineage {
  /**
   * Prepares an engine that may depend on another one's. Returns nothing if that isn't ready yet.
   *
   * @param independent the origin of a replica that needs no other
   */
  Optional<Origin> prepare(LocalReplica local, Origin independent) {
    Content content = local.content(lineage.ancestry(local.replica()));
    Optional<LogBase.Parent> from =
        switch (content) {
          case HALF_TRANSFERRED ->
              local
                  .engine()
                  .transfer()
                  .map(half -> new LogBase.Parent(half.source(), half.sourceIndex()));
          case UNMADE_CHILD -> lineage.ancestry(local.replica()).parentInLog();
          case LOST, COMPLETE -> Optional.empty();
        };
    Source source = from.map(at -> lineage.source(at.replica(), at.index())).orElse(Source.NONE);
    Optional<LocalReplica> other = from.flatMap(at -> lineage.find(at.replica()));
    other.filter(_ -> source == Source.READY).ifPresent(lineage::expectChildren);
    if (content == Content.HALF_TRANSFERRED && source != Source.LOST) {
      // A source that has lost applied entries still has them in its log. It may be behind what
      // its leader can send, and takes no snapshot while it is needed.
      other
          .flatMap(LocalReplica::raftReplica)
          .ifPresent(replica -> replica.knowCommitted(from.orElseThrow().index()));
    }
    Ancestry ancestry = lineage.ancestry(local.replica());
    return switch (OriginPlanner.next(content, source, ancestry)) {
      case OPEN -> Optional.of(independent);
      case OPEN_WITHOUT_STATE -> Optional.of(new Origin.WithoutState());
      case RESUME_TRANSFER -> other.map(ready -> resume(local, ready));
      case BEGIN_IN_PARENT -> ancestry.split().map(split -> prepareChild(local, split));
      case WAIT -> Optional.empty();
      case REPORT_DAMAGE -> throw CheckedSource.keysAreLost(from.orElseThrow().replica());
    };
  }

  /**
   * Lets a replica run. Its children are expected first, because in its first turn it could sweep
   * their keys or take a snapshot. Afterwards, other replicas may have waited for it.
   */
  void run(LocalReplica opened, Consumer<RaftReplica> register) {
    RaftReplica replica = opened.raftReplica().orElseThrow();
    lineage.expectChildren(opened);
    dependencies.write(opened.replica());
    register.accept(replica);
    lineage.opened(opened);
    dependencies.lastSourceIndex(opened.replica()).ifPresent(replica::knowCommitted);
    review.run();
  }

  private Origin resume(LocalReplica local, LocalReplica source) {
    TransferringEngine engine = local.engine();
    if (engine.awaitsSource()) { // not after an attempt that found no room
      Engine from = checked(local, source, local.dependencyOfEngine().orElseThrow());
      engine.resume(source(from, engine.transfer().orElseThrow()));
    }
    return new Origin.NewMember();
  }

  private Origin prepareChild(LocalReplica child, Ancestry.Split split) {
    ChildOrigin childOrigin = split.origin();
    KeyTransfer transfer =
        transferFrom(split.parent(), childOrigin.index(), childOrigin.child().range(), 0);
    Engine parent = checked(child, split.parent(), split.dependency());
    child
        .engine()
        .begin(
            childOrigin.firstBatch(LogPosition.FOUNDING.index(), parent),
            transfer,
            source(parent, transfer));
    return new Origin.SplitChild(split.inParent(), childOrigin.child().members());
  }

  /** A slow read may reach the source after the copy has ended. That read is simply repeated. */
  private Engine checked(LocalReplica reader, LocalReplica source, Dependency dependency) {
    return new CheckedSource(
        source,
        dependency,
        damage -> {
          if (reader.engine().isTransferring()) {
            context.damage().stopped(reader.replica(), damage);
          }
        });
  }

  private static KeyTransfer transferFrom(
      LocalReplica source, long index, HashRange range, long shiftMillis) {
    WireBuffer keys = new WireBuffer().hashes(range);
    if (shiftMillis != 0) {
      keys.u64(shiftMillis);
    }
    return new KeyTransfer(source.replica(), index, keys.done());
  }

  private static SourceEngine source(Engine engine, KeyTransfer transfer) {
    ByteBuffer keys = WireBuffer.in(transfer.range());
    HashRange range = WireBuffer.hashes(keys);
    long shiftMillis = keys.hasRemaining() ? keys.getLong() : 0;
    return new SourceEngine(
        ShiftedEngine.of(engine, shiftMillis),
        pair -> RowKind.isCopiedInBackground(range, pair.key()));
  }

  @Override
  public boolean canAbsorb(Engine target, HashRange range) {
    return ((TransferringEngine) target).mayBegin();
  }

  @Override
  public Optional<KeyValueMachine> machine(long shard) {
    return lineage.ofShard(shard).flatMap(LocalReplica::machine);
  }

  @Override
  public void noteFreezeCommitted(long shard, long frozenIndex) {
    lineage
        .ofShard(shard)
        .filter(localReplica -> localReplica.engine().appliedIndex() < frozenIndex)
        .flatMap(LocalReplica::raftReplica)
        .ifPresent(replica -> replica.knowCommitted(frozenIndex));
  }

  @Override
  public void absorb(ShardCommand.Absorb absorb, long shiftMillis, Engine target, Batch batch) {
    LocalReplica donor = lineage.ofShard(absorb.donor()).orElseThrow();
    var keyTransfer = transferFrom(donor, absorb.frozenIndex(), absorb.range(), shiftMillis);
    LocalReplica receiver = lineage.withEngine(target).orElseThrow();
    var dependency = new Dependency(donor.replica(), absorb.frozenIndex(), batch.appliedIndex());
    receiver
        .engine()
        .begin(batch, keyTransfer, source(checked(receiver, donor, dependency), keyTransfer));
    leaderOf(target)
        .ifPresent(
            leader ->
                context
                    .events()
                    .shardMerged(leader.shard(), leader.status().term(), absorb.donor()));
  }

  @Override
  public void split(Engine parent, Batch batch) {
    ((TransferringEngine) parent).applyAndSweep(batch);
  }

  @Override
  public void makeChild(ChildOrigin childOrigin, Engine parent) {
    if (!lineage.wasMadeBefore(childOrigin)) {
      leaderOf(parent)
          .ifPresent(
              leader ->
                  context
                      .events()
                      .shardSplit(
                          leader.shard(), leader.status().term(), childOrigin.child().id()));
    }
    lineage.withEngine(parent).ifPresent(localReplica -> lineage.expect(childOrigin, localReplica));
    review.run();
  }

  /** The replica with this engine, if it leads its shard. */
  private Optional<RaftReplica> leaderOf(Engine engine) {
    return lineage.withEngine(engine).flatMap(LocalReplica::raftReplica).filter(RaftReplica::leads);
  }

  /**
   * Nobody reads a donor that has lost its state, and a snapshot gives it the same frozen keys
   * back. So such a donor may be rebuilt.
   */
  @Override
  public boolean isNeeded(Engine engine) {
    return lineage
        .withEngine(engine)
        .filter(
            source ->
                source.isWithoutState()
                    ? dependencies.isNeededAsParent(source.replica())
                    : dependencies.isNeeded(source.replica()))
        .isPresent();
  }

  @Override
  public boolean hasPendingChild(Engine parent) {
    return lineage
        .withEngine(parent)
        .filter(source -> dependencies.hasUnrecordedChild(source.replica()))
        .isPresent();
  }

  @Override
  public void settled(Engine engine, long index) {
    ((TransferringEngine) engine).snapshotSaved(index);
  }

  @Override
  public boolean canSplit(ShardState parent) {
    return lineage.canSplit(parent);
  }

  @Override
  public void claim(Engine target, ShardCommand.Absorb absorb, long index) {
    onDonor(absorb, index).ifPresent(claim -> dependencies.note(replicaWith(target), claim));
  }

  /** A replica has only one record. So a claim waits until that of an earlier copy is removed. */
  @Override
  public boolean recordClaim(Engine target, ShardCommand.Absorb absorb, long index) {
    long replica = replicaWith(target);
    dependencies.write(replica);
    return onDonor(absorb, index)
        .filter(claim -> dependencies.isDurable(replica, claim))
        .isPresent();
  }

  @Override
  public void endClaim(Engine target) {
    dependencies.withdraw(replicaWith(target));
  }

  private Optional<Dependency> onDonor(ShardCommand.Absorb absorb, long index) {
    return lineage
        .ofShard(absorb.donor())
        .map(donor -> new Dependency(donor.replica(), absorb.frozenIndex(), index));
  }

  private long replicaWith(Engine engine) {
    return lineage.withEngine(engine).orElseThrow().replica();
  }
}
