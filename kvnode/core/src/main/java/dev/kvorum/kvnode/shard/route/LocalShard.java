package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.read.EngineReader;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.ChangeWaiters;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.PendingRead;
import dev.kvorum.kvnode.shard.replica.PendingReads;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReadResult;
import dev.kvorum.kvnode.shard.replica.Stage;
import dev.kvorum.kvnode.shard.replica.line.LineReply;
import dev.kvorum.kvnode.shard.replica.line.LineRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** A shard with a replica on this node. */
public final class LocalShard implements Shard {

  /** A stale read asks for a more exact age if the known one is above this. */
  private static final long PROBE_AFTER_NANOS = Duration.ofMillis(50).toNanos();

  /** Enough for a round of heartbeats to all members, whose answers are counted a tick later. */
  private static final long FULL_ROUND_NANOS = Duration.ofMillis(200).toNanos();

  private final RaftReplica replica;
  private final EngineReader reader;
  private final Clock clock;
  private final BooleanSupplier hasRoom;
  private final ReadLimit limit;

  /**
   * @param hasRoom whether the disk takes more than deletions
   */
  public LocalShard(RaftReplica replica, Clock clock, BooleanSupplier hasRoom, ReadLimit limit) {
    this.replica = replica;
    reader = new EngineReader(replica.machine(), replica::stampMillis);
    this.clock = clock;
    this.hasRoom = hasRoom;
    this.limit = limit;
  }

  RaftReplica replica() {
    return replica;
  }

  EngineReader reader() {
    return reader;
  }

  /** False for a new replica that waits for its first state, and while a snapshot is installed. */
  boolean hasState() {
    return replica.machine().shardState().isPresent();
  }

  @Override
  public WriteResult write(
      byte[] command, PendingWrite.DiskSpace diskSpace, LockPatience patience, long deadlineNanos) {
    var end = new ResultWaiter<WriteResult>();
    beginWrite(command, diskSpace, patience, deadlineNanos, RequestTrace.current(), end);
    return end.await();
  }

  @Override
  public void beginWrite(
      byte[] command,
      PendingWrite.DiskSpace diskSpace,
      LockPatience patience,
      long deadlineNanos,
      Optional<RequestTrace> trace,
      Consumer<WriteResult> end) {
    var plain = new PendingWrite(command, diskSpace, patience, deadlineNanos, end);
    trace.ifPresent(RequestTrace::asksHere);
    PendingWrite write = trace.isPresent() ? plain.traced(clock, trace.get()::add) : plain;
    if (write.diskSpace() == PendingWrite.DiskSpace.USED
        && !hasRoom.getAsBoolean()
        && replica.leads()) {
      write.end(new Outcome.DiskFull());
    } else if (!replica.offer(write)) {
      write.end(new Outcome.Busy(Limit.REPLICA_QUEUE));
    }
  }

  @Override
  public ShardRead read(byte[] key, Consistency consistency, long deadlineNanos) {
    Optional<RequestTrace> trace = RequestTrace.current();
    ReadPermission asked =
        trace.isPresent()
            ? requestPermission(consistency, deadlineNanos, trace.get())
            : requestPermission(consistency, deadlineNanos);
    return switch (asked) {
      case ReadPermission.Granted permission -> {
        ShardRead seen = find(key, locksToAwait(consistency), permission, deadlineNanos);
        if (seen instanceof ShardRead.Answered(Outcome.Locked _)) {
          yield consistency instanceof Consistency.Linearizable
              ? findWhenFree(key, deadlineNanos)
              : read(key, Consistency.LINEARIZABLE, deadlineNanos);
        }
        yield stillHolds(permission) ? seen : read(key, stricter(consistency), deadlineNanos);
      }
      case ReadPermission.Refused(Outcome.Refusal why) -> new ShardRead.Answered(why);
    };
  }

  static LongPredicate locksToAwait(Consistency consistency) {
    return Consistency.isOfOneReplica(consistency) ? EngineReader.NO_LOCKS : EngineReader.ALL_LOCKS;
  }

  private ShardRead find(
      byte[] key, LongPredicate awaited, ReadPermission.Granted permission, long deadlineNanos) {
    Optional<RequestTrace> trace = RequestTrace.current();
    long began = trace.isPresent() ? clock.nanos() : 0;
    try {
      return inEngine(() -> reader.find(key, awaited, () -> age(permission)), deadlineNanos)
          .orElseGet(() -> new ShardRead.Answered(new Outcome.Busy(Limit.ENGINE_READS)));
    } catch (EngineException e) {
      return new ShardRead.Answered(outcomeOfFailedRead(e));
    } finally {
      if (trace.isPresent()) {
        trace.get().add(Stage.Kind.ENGINE, began, "");
      }
    }
  }

  /** For a linearizable read that has its permission, and has met a lock. */
  private ShardRead findWhenFree(byte[] key, long deadlineNanos) {
    var wait = new LockWait(this, clock, deadlineNanos);
    while (true) {
      Optional<Outcome.Refusal> refusal = wait.await(key);
      if (refusal.isPresent()) {
        return new ShardRead.Answered(refusal.get());
      }
      ShardRead seen = find(key, wait.awaited(), ReadPermission.Proven.UNLIMITED, deadlineNanos);
      if (!(seen instanceof ShardRead.Answered(Outcome.Locked _))) {
        return seen;
      }
    }
  }

  @Override
  public List<Outcome.OfRead> readGroup(ReadGroup group, long deadlineNanos) {
    return switch (requestPermission(Consistency.LINEARIZABLE, deadlineNanos)) {
      case ReadPermission.Granted _ -> inEngine(group, deadlineNanos);
      case ReadPermission.Refused(Outcome.Refusal why) -> List.of(why);
    };
  }

  private List<Outcome.OfRead> inEngine(ReadGroup group, long deadlineNanos) {
    BooleanSupplier isOverdue = () -> clock.nanos() - deadlineNanos >= 0;
    try {
      return inEngine(
              () ->
                  group.read(
                      key -> reader.find(key, EngineReader.ALL_LOCKS, OptionalLong::empty),
                      isOverdue),
              deadlineNanos)
          .orElseGet(() -> List.of(new Outcome.Busy(Limit.ENGINE_READS)));
    } catch (EngineException e) {
      return List.of(outcomeOfFailedRead(e));
    }
  }

  @Override
  public ShardRead find(RecordLookup lookup, long deadlineNanos) {
    try {
      return catchUp(deadlineNanos)
          .<ShardRead>map(ShardRead.Answered::new)
          .or(() -> inEngine(() -> lookup.in(replica.machine()), deadlineNanos))
          .orElseGet(() -> new ShardRead.Answered(new Outcome.Busy(Limit.ENGINE_READS)));
    } catch (EngineException e) {
      return new ShardRead.Answered(outcomeOfFailedRead(e));
    }
  }

  @Override
  public void send(LineRequest request, long deadlineNanos, Consumer<LineReply> end) {
    replica.offer(request, end);
  }

  @Override
  public ShardChanges changes(ChangesRequest request, long deadlineNanos) {
    try {
      return request.waits()
          ? nextChanges(request, deadlineNanos)
          : confirmed(request, deadlineNanos);
    } catch (EngineException e) {
      return ShardChanges.refused(outcomeOfFailedRead(e));
    }
  }

  private ShardChanges nextChanges(ChangesRequest request, long deadlineNanos) {
    long quietUntil = deadlineNanos - ChangesRequest.CONFIRM_NANOS;
    ChangesRequest rest = request;
    while (true) {
      try (var waiter = replica.changeWaiters().begin(rest.keys())) {
        Optional<ShardChanges> found = readChanges(rest, deadlineNanos);
        // A replica that is behind may not know yet that the history was turned on.
        if (found.isEmpty()
            || found.get() instanceof ShardChanges.Answered(ChangesResult.HistoryOff _)) {
          return confirmed(rest, deadlineNanos);
        }
        if (!(found.get() instanceof ShardChanges.Answered(ChangesResult.Page page))
            || !page.changes().isEmpty()
            || page.rest() == ShardScan.Rest.MORE && clock.nanos() - quietUntil >= 0) {
          return found.get();
        }
        rest = rest.after(page);
        if (page.rest() == ShardScan.Rest.NOTHING) {
          ChangeWaiters.WaitResult result = waiter.await(quietUntil);
          rest = rest.after(page.upTo(result.unchangedUpTo()));
          if (result.timedOut()) {
            return confirmed(rest, deadlineNanos);
          }
        }
      }
    }
  }

  /**
   * Reads changes after a majority has confirmed how far the shard has come. Otherwise a node that
   * is cut off reports for ever that nothing changes.
   */
  private ShardChanges confirmed(ChangesRequest request, long deadlineNanos) {
    return readChanges(
            requestPermission(Consistency.LINEARIZABLE, deadlineNanos), request, deadlineNanos)
        // The only member has needed no proof, and may still be applying what the client has seen.
        .or(() -> readChanges(awaitRound(deadlineNanos), request, deadlineNanos))
        // A client that has seen more has seen another cluster.
        .orElseGet(() -> new ShardChanges.Answered(new ChangesResult.Gone()));
  }

  private Optional<ShardChanges> readChanges(
      ReadPermission permission, ChangesRequest request, long deadlineNanos) {
    return switch (permission) {
      case ReadPermission.Granted _ -> readChanges(request, deadlineNanos);
      case ReadPermission.Refused(Outcome.Refusal why) -> Optional.of(ShardChanges.refused(why));
    };
  }

  /** Empty if this replica has applied less than the client may have seen. */
  private Optional<ShardChanges> readChanges(ChangesRequest request, long deadlineNanos) {
    Optional<KeyValueMachine> keys = replica.machine().keyValues();
    if (keys.isEmpty()) {
      return Optional.of(new ShardChanges.KeyNotInShard());
    }
    return inEngine(() -> keys.get().changes(request), deadlineNanos)
        .orElseGet(() -> Optional.of(ShardChanges.refused(new Outcome.Busy(Limit.ENGINE_READS))));
  }

  <T> Optional<T> inEngine(Supplier<T> read, long deadlineNanos) {
    return limit.read(read, deadlineNanos - clock.nanos());
  }

  private Outcome.NoLeader outcomeOfFailedRead(EngineException e) {
    throwUnlessOthersCanAnswer(e);
    return new Outcome.NoLeader();
  }

  /** They can if this replica was closed during a read, or is damaged and not the only one. */
  void throwUnlessOthersCanAnswer(EngineException e) {
    if (e.isDamage()
        ? replica.status().members().voters().size() <= 1
        : e.reason() != EngineException.Reason.CLOSED || !replica.hasEnded()) {
      throw e;
    }
  }

  /**
   * Waits until the replica has applied all that was committed when this was called. Returns why
   * not if it fails.
   */
  Optional<Outcome.Refusal> catchUp(long deadlineNanos) {
    return awaitRound(deadlineNanos) instanceof ReadPermission.Refused(Outcome.Refusal why)
        ? Optional.of(why)
        : Optional.empty();
  }

  /**
   * Whether the shard keeps a caught-up majority without a node. Its leader judges that after a
   * fresh round of heartbeats. A shard that was quiescent gets more time, as its members have not
   * answered yet.
   */
  NodeControl.SafeToStop stopCheck(
      long stoppingNode, ClusterMap map, Set<Long> reachable, long deadlineNanos) {
    long timeout = replica.status().quiet() ? FULL_ROUND_NANOS : 0;
    long until = Math.min(deadlineNanos, clock.nanos() + timeout);
    NodeControl.SafeToStop judged = judge(stoppingNode, map, reachable, deadlineNanos);
    while (!judged.safe() && clock.nanos() - until < 0) {
      clock.parkNanos(this, FULL_ROUND_NANOS / 10);
      judged = judge(stoppingNode, map, reachable, deadlineNanos);
    }
    return judged;
  }

  private NodeControl.SafeToStop judge(
      long stoppingNode, ClusterMap map, Set<Long> reachable, long deadlineNanos) {
    long committedBefore = replica.status().commit();
    return switch (awaitRound(deadlineNanos)) {
      case ReadPermission.Refused _ ->
          StopSafetyCheck.unsafe(replica.shard(), "it has no leader that a majority follows");
      case ReadPermission.Granted _ -> {
        RaftStatus fresh = replica.status();
        yield fresh.leads()
            ? StopSafetyCheck.judge(
                fresh, committedBefore, stoppingNode, map, reachable, replica.shard())
            : StopSafetyCheck.unsafe(replica.shard(), "its leader has just changed");
      }
    };
  }

  void transferTo(long node, ClusterMap map) {
    replica.status().members().voters().stream()
        .filter(voter -> map.nodeOf(voter).equals(OptionalLong.of(node)))
        .findFirst()
        .ifPresent(voter -> replica.transferLeadership(OptionalLong.of(voter)));
  }

  /** Whether a read may use the engine. */
  sealed interface ReadPermission {

    /**
     * It may, and may return the result if the permission still holds afterwards: see {@link
     * ReadResult.Granted}.
     */
    sealed interface Granted extends ReadPermission {}

    record Proven(Optional<ReadResult.Lease> lease) implements Granted {
      static final Proven UNLIMITED = new Proven(Optional.empty());
    }

    /**
     * @param freshAsOf the engine has everything that was committed before this monotonic time
     */
    record Stale(long freshAsOf, long ageMaxNanos) implements Granted {}

    record Refused(Outcome.Refusal why) implements ReadPermission {}
  }

  private ReadPermission requestPermission(
      Consistency consistency, long deadlineNanos, RequestTrace trace) {
    trace.asksHere();
    long began = clock.nanos();
    String leader = replica.leaderOrdinal();
    ReadPermission permission = requestPermission(consistency, deadlineNanos);
    String proof =
        switch (permission) {
          case ReadPermission.Proven(Optional<ReadResult.Lease> lease) when lease.isPresent() ->
              "proof=lease";
          case ReadPermission.Proven _ ->
              replica.isOnlyMemberWithAllApplied() ? "proof=none" : "proof=round";
          case ReadPermission.Stale(long _, long ageMaxNanos) ->
              wasTooOld(consistency, ageMaxNanos) ? "proof=round" : "proof=none";
          case ReadPermission.Refused _ -> "result=refused";
        };
    trace.add(Stage.Kind.READ_INDEX, began, proof + " leader=" + leader);
    return permission;
  }

  /** A bounded stale read has no bound any more once it has asked the leader. */
  private static boolean wasTooOld(Consistency consistency, long ageMaxNanos) {
    return consistency instanceof Consistency.Stale(Optional<Duration> bound)
        && bound.isPresent()
        && ageMaxNanos == Long.MAX_VALUE;
  }

  private ReadPermission requestPermission(Consistency consistency, long deadlineNanos) {
    var end = new ResultWaiter<ReadPermission>();
    requestPermission(consistency, deadlineNanos, end);
    return end.await();
  }

  /**
   * @param end is called once by the deadline, on this or the replica's thread; must not block
   */
  void requestPermission(
      Consistency consistency, long deadlineNanos, Consumer<ReadPermission> end) {
    if (replica.isStopped()) {
      end.accept(new ReadPermission.Refused(new Outcome.NoLeader()));
      return;
    }
    switch (consistency) {
      case Consistency.Linearizable _ ->
          proveLeadership(PendingRead.Proof.ROUND, deadlineNanos, end);
      case Consistency.Lease _ -> proveLeadership(PendingRead.Proof.LEASE, deadlineNanos, end);
      case Consistency.Stale(Optional<Duration> bound) -> permitStale(bound, deadlineNanos, end);
    }
  }

  private void permitStale(
      Optional<Duration> bound, long deadlineNanos, Consumer<ReadPermission> end) {
    long freshAsOf = replica.freshAsOfNanos();
    long age = clock.nanosSince(freshAsOf);
    if (bound.isPresent() && age > bound.get().toNanos()) {
      proveLeadership(
          PendingRead.Proof.ROUND,
          deadlineNanos,
          proven ->
              end.accept(
                  proven instanceof ReadPermission.Granted
                      ? new ReadPermission.Stale(replica.freshAsOfNanos(), Long.MAX_VALUE)
                      : proven));
      return;
    }
    if (age > PROBE_AFTER_NANOS) {
      replica.probe();
    }
    end.accept(
        new ReadPermission.Stale(freshAsOf, bound.map(Duration::toNanos).orElse(Long.MAX_VALUE)));
  }

  private void proveLeadership(
      PendingRead.Proof proof, long deadlineNanos, Consumer<ReadPermission> end) {
    if (replica.isOnlyMemberWithAllApplied()) {
      end.accept(ReadPermission.Proven.UNLIMITED);
    } else {
      offerRead(proof, deadlineNanos, end);
    }
  }

  /** Asks for a round, even if the replica is the only member. */
  private ReadPermission awaitRound(long deadlineNanos) {
    var end = new ResultWaiter<ReadPermission>();
    offerRead(PendingRead.Proof.ROUND, deadlineNanos, end);
    return end.await();
  }

  private void offerRead(
      PendingRead.Proof proof, long deadlineNanos, Consumer<ReadPermission> end) {
    if (!replica.offer(
        new PendingRead(proof, deadlineNanos, result -> end.accept(permission(result))))) {
      end.accept(new ReadPermission.Refused(new Outcome.Busy(Limit.REPLICA_QUEUE)));
    }
  }

  private static ReadPermission permission(ReadResult result) {
    return switch (result) {
      case ReadResult.Granted(Optional<ReadResult.Lease> lease) -> new ReadPermission.Proven(lease);
      case ReadResult.Refused(Outcome.Refusal why) -> new ReadPermission.Refused(why);
    };
  }

  /**
   * Checked after the engine was read. Otherwise a process that was paused in between returns an
   * old value as a current one.
   */
  boolean stillHolds(ReadPermission.Granted permission) {
    return switch (permission) {
      case ReadPermission.Proven(Optional<ReadResult.Lease> lease) ->
          lease.isEmpty() || replica.isLeaseValid(lease.get());
      case ReadPermission.Stale(long freshAsOf, long ageMaxNanos) ->
          clock.nanosSince(freshAsOf) <= ageMaxNanos;
    };
  }

  /**
   * The consistency to read with again when a permission has expired during the read. A bounded
   * stale read stays one: it asks the leader if its replica is too old.
   */
  private static Consistency stricter(Consistency consistency) {
    return consistency instanceof Consistency.Stale ? consistency : Consistency.LINEARIZABLE;
  }

  /** The age of a stale read's result. */
  private OptionalLong age(ReadPermission.Granted permission) {
    return switch (permission) {
      case ReadPermission.Proven _ -> OptionalLong.empty();
      case ReadPermission.Stale(long freshAsOf, long _) -> {
        long age = Math.max(0, clock.nanosSince(freshAsOf));
        yield age < PendingReads.NEVER_NANOS / 2 ? OptionalLong.of(age) : OptionalLong.empty();
      }
    };
  }
}
