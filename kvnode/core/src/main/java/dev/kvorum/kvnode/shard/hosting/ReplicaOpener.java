package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.log.WalAppend;
import dev.kvorum.kvnode.log.WalDamageNote;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.raft.RestoredState;
import dev.kvorum.kvnode.raft.StartOptions;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.Wakeup;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions.Keeping;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotFiles;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Opens replicas: from the log, the engine and a snapshot, or new ones as founding members of their
 * group, as empty members, or as the child of a split. Used by one thread at a time, not always the
 * same.
 */
public final class ReplicaOpener {

  private final ReplicaContext context;
  private final Wakeup wakeup;
  private final RaftOptions raft;
  private final Map<Long, RecoveredReplica> recovered = new HashMap<>();

  public ReplicaOpener(ReplicaContext context, Wakeup wakeup, RaftOptions raft) {

    this.context = context;
    this.wakeup = wakeup;
    this.raft = raft;
    for (RecoveredReplica replica : context.wal().recovered()) {
      recovered.put(replica.replica(), replica);
    }
  }

  /** How a replica begins that isn't in the log, or that has lost its state. */
  public sealed interface Origin {

    /**
     * As a founding member: with the group's first members, at the position where all of their logs
     * begin.
     */
    record Founder() implements Origin {}

    /** Empty: the members and the log aren't known here, and a leader sends all of it. */
    record NewMember() implements Origin {}

    /** As the only member of its group: a replica of a leaderless shard. */
    record Single() implements Origin {}

    /** From its log alone: its engine is empty, and a leader sends the state. */
    record WithoutState() implements Origin {}

    /**
     * As the child of a split, with keys of another replica here; otherwise like a founding member.
     *
     * @param parent replica and index that the engine's content comes from until it has its own
     *     copy
     */
    record SplitChild(LogBase.Parent parent, Membership members) implements Origin {}
  }

  /**
   * A replica to be opened.
   *
   * @param keeping how the engine's content survives a restart
   * @param seed of its election timeouts and read tokens, different at each start
   */
  public record Opening(
      ShardDescriptor shard,
      long replica,
      Origin origin,
      Keeping keeping,
      long seed,
      StartOptions.FirstCampaign urgency) {}

  /** Creates the state machine of a replica. */
  @FunctionalInterface
  public interface StateMachineFactory {

    /**
     * @param founds whether the replica's log begins where its group was formed
     */
    StateMachine make(Engine engine, boolean founds);
  }

  /**
   * Opens a replica; called once per replica and start, and again if its engine has found the disk
   * full or is damaged.
   *
   * @param engine opened with the content of its own files
   */
  public RaftReplica open(Opening opening, Engine engine, StateMachineFactory stateMachineFactory) {
    long replica = opening.replica();
    Invariant.check(
        !context.wal().hasTombstone(replica), "a removed replica is never opened again");
    RecoveredReplica log = recovered.computeIfAbsent(replica, _ -> begin(opening));
    boolean hasState = !(opening.origin() instanceof Origin.WithoutState);
    if (hasState) {
      restore(log, engine);
    }

    var options =
        new ReplicaOptions(
            opening.shard().id(),
            replica,
            opening.keeping(),
            raft,
            opening.seed(),
            opening.urgency());
    var opened =
        new RaftReplica(
            options,
            context,
            wakeup,
            stateMachineFactory.make(engine, hasState && isOfFounder(log.base())),
            restored(log, engine.appliedIndex()),
            log.base().state());
    recovered.remove(replica); // only now: a second attempt needs its vote, too
    return opened;
  }

  /** The next {@link #open} of a replica that was stopped begins with this log. */
  void recovered(RecoveredReplica log) {
    recovered.put(log.replica(), log);
  }

  /** The log of a replica that has not been opened from it. */
  Optional<RecoveredReplica> unopenedLog(long replica) {
    return Optional.ofNullable(recovered.get(replica));
  }

  private RecoveredReplica begin(Opening opening) {
    LogBase logBase =
        switch (opening.origin()) {
          case Origin.Founder _ ->
              base(
                  opening,
                  LogPosition.FOUNDING,
                  opening.shard().firstMembership(),
                  LogBase.State.NOTHING);
          case Origin.Single _ ->
              base(
                  opening,
                  LogPosition.FOUNDING,
                  Membership.of(opening.replica()),
                  LogBase.State.NOTHING);
          case Origin.NewMember _, Origin.WithoutState _ ->
              base(opening, LogPosition.ZERO, Membership.NONE, LogBase.State.NOTHING);
          case Origin.SplitChild(LogBase.Parent parent, Membership members) ->
              base(opening, LogPosition.FOUNDING, members, new LogBase.State.InParent(parent));
        };
    long replica = opening.replica();
    context.wal().append(WalAppend.rebase(replica, logBase, () -> {}));
    return new RecoveredReplica(
        replica, logBase, HardState.INITIAL, List.of(), List.of(), logBase.position().index());
  }

  private static LogBase base(
      Opening opening, LogPosition logPosition, Membership members, LogBase.State state) {
    return new LogBase(opening.shard().id(), logPosition, members, state);
  }

  /**
   * Brings the engine to an index between the log's beginning and its end, so that the log can
   * continue from there.
   */
  private void restore(RecoveredReplica log, Engine engine) {
    long begins = log.base().position().index();
    if (engine.appliedIndex() < begins && isOfFounder(log.base())) {
      engine.apply(new Batch(begins)); // founding members begin empty
    }
    if (engine.appliedIndex() < begins
        && log.base().state() instanceof LogBase.State.InSnapshot(String file)) {
      if (engine.appliedIndex() > 0) {
        engine.restore(Collections.emptyIterator(), 0); // there may be no room for both states
      }
      var files = new SnapshotFiles(context.disk(), log.replica());
      files.restore(file, engine, context.background()::throwIfStopping, (_, _) -> {});
    }
    if (engine.appliedIndex() < begins) {
      throw new EngineException(
          EngineException.Reason.DAMAGED,
          "replica %d: its log begins after entry %d, and its engine holds only up to %d: files in shards/ are missing, short or old"
              .formatted(log.replica(), begins, engine.appliedIndex()));
    }
    if (engine.appliedIndex() > log.lastIndex()) {
      throw lostEndOfLog(
          "replica %d: its engine holds up to entry %d, and its log ends with %d"
              .formatted(log.replica(), engine.appliedIndex(), log.lastIndex()));
    }
  }

  /**
   * Whether the log is that of a founding member. The position alone doesn't tell, as the child of
   * a split begins there, too. Otherwise a child that has lost its engine begins empty, unnoticed.
   */
  private static boolean isOfFounder(LogBase logBase) {
    return logBase.state() instanceof LogBase.State.Nothing
        && logBase.position().equals(LogPosition.FOUNDING);
  }

  /** The process has to end, as its other replicas must not vote either. */
  private IllegalStateException lostEndOfLog(String proof) {
    var lost =
        new IllegalStateException(
            proof + ". The end of the log is lost, so the next start treats the log as damaged");
    try {
      WalDamageNote.write(context.disk(), proof);
    } catch (IOException e) {
      lost.addSuppressed(e);
    }
    return lost;
  }

  private RestoredState restored(RecoveredReplica log, long applied) {
    return new RestoredState(
        log.base().position(),
        log.base().membership(),
        log.membershipEntries(),
        log.terms(),
        log.lastIndex(),
        applied,
        log.hardState());
  }
}
