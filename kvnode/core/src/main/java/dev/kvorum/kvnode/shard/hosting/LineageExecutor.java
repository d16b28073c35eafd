package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.transfer.KeyTransfer;
import dev.kvorum.kvnode.engine.transfer.SourceEngine;
import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.hosting.OriginPlanner.Content;
import dev.kvorum.kvnode.shard.hosting.OriginPlanner.Source;
import dev.kvorum.kvnode.shard.hosting.ReplicaOpener.Origin;
import dev.kvorum.kvnode.shard.machine.ChildOrigin;
import dev.kvorum.kvnode.shard.machine.EngineKeys;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardCommand;
import dev.kvorum.kvnode.shard.machine.ShardLineage;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.WireBuffer;
import dev.kvorum.kvnode.shard.replica.EventLog;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.util.Optional;

/**
 * Changes the engines of a node as splits, merges and {@link OriginPlanner} demand.
 *
 * @param review checks again which replicas may be opened or removed now
 */
record LineageExecutor(LocalLineage lineage, EventLog events, Runnable review)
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
      case RESUME_TRANSFER -> other.map(ready -> resume(local.engine(), ready));
      case BEGIN_IN_PARENT -> ancestry.split().map(split -> prepareChild(local, split));
      case WAIT -> Optional.empty();
      case REPORT_DAMAGE ->
          throw new EngineException(
              EngineException.Reason.DAMAGED,
              "replica %d, from which it takes over keys, has lost them"
                  .formatted(from.orElseThrow().replica()));
    };
  }

  /** Others may have waited for this replica. */
  void opened(LocalReplica opened) {
    lineage.opened(opened);
    lineage
        .lastSplitIndex(opened.replica())
        .ifPresent(opened.raftReplica().orElseThrow()::knowCommitted);
    lineage.expectChildren(opened);
    review.run();
  }

  private static Origin resume(TransferringEngine engine, LocalReplica source) {
    if (engine.awaitsSource()) { // not after an attempt that found no room
      byte[] range = engine.transfer().orElseThrow().range();
      engine.resume(source(source, WireBuffer.hashes(WireBuffer.in(range))));
    }
    return new Origin.NewMember();
  }

  private Origin prepareChild(LocalReplica localReplica, Ancestry.Split split) {
    ChildOrigin childOrigin = split.origin();
    LocalReplica parent = split.parent();
    HashRange range = childOrigin.child().range();
    lineage.change(localReplica.replica(), known -> known.begunIn(parent.replica()));
    localReplica
        .engine()
        .begin(
            childOrigin.firstBatch(LogPosition.FOUNDING.index(), parent.engine()),
            transferFrom(parent, childOrigin.index(), range),
            source(parent, range));
    return new Origin.SplitChild(
        new LogBase.Parent(parent.replica(), childOrigin.index()), childOrigin.child().members());
  }

  private static KeyTransfer transferFrom(LocalReplica source, long index, HashRange range) {
    return new KeyTransfer(source.replica(), index, new WireBuffer().hashes(range).done());
  }

  private static SourceEngine source(LocalReplica localReplica, HashRange range) {
    return new SourceEngine(localReplica.engine(), pair -> EngineKeys.isValueOf(range, pair.key()));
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
  public void absorb(ShardCommand.Absorb absorb, Engine target, Batch batch) {
    LocalReplica donor = lineage.ofShard(absorb.donor()).orElseThrow();
    var keyTransfer = transferFrom(donor, absorb.frozenIndex(), absorb.range());
    ((TransferringEngine) target).begin(batch, keyTransfer, source(donor, absorb.range()));
    endClaim(target);
    leaderOf(target)
        .ifPresent(
            leader -> events.shardMerged(leader.shard(), leader.status().term(), absorb.donor()));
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
                  events.shardSplit(
                      leader.shard(), leader.status().term(), childOrigin.child().id()));
    }
    lineage.withEngine(parent).ifPresent(localReplica -> lineage.expect(childOrigin, localReplica));
    review.run();
  }

  /** The replica with this engine, if it leads its shard. */
  private Optional<RaftReplica> leaderOf(Engine engine) {
    return lineage.withEngine(engine).flatMap(LocalReplica::raftReplica).filter(RaftReplica::leads);
  }

  @Override
  public boolean isNeeded(Engine engine) {
    return lineage
        .withEngine(engine)
        .filter(localReplica -> lineage.isNeeded(localReplica.replica()))
        .isPresent();
  }

  @Override
  public boolean hasPendingChild(Engine parent) {
    return lineage.pendingChildIds().stream()
        .flatMap(child -> lineage.ancestry(child).split().stream())
        .anyMatch(split -> split.parent().engine() == parent);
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
  public void claim(Engine target, long donor) {
    lineage.claim(target, donor);
  }

  @Override
  public void endClaim(Engine target) {
    lineage.endClaim(target);
  }
}
