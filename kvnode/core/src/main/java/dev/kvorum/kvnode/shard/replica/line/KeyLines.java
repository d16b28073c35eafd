package dev.kvorum.kvnode.shard.replica.line;

import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.read.EngineReader;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The lines of one replica. It has some only while it leads, and while its shard keeps its state.
 * Otherwise it drops them, and the waiters join again wherever their keys are now (safety rule W2).
 */
public final class KeyLines {

  private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();
  private static final long SWEEP_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int PLACE_BYTES = 320;
  private static final int LINE_BYTES = 400;

  private final StateMachine machine;
  private final EngineReader reader;
  private final RaftCore core;
  private final HeapAccount heap;
  private final Supplier<OptionalLong> leaderNode;
  private final Map<HashedKey, KeyLine> lines = new HashMap<>();

  /** By the sender of their requests. */
  private final Map<Long, LineSession> sessions = new LinkedHashMap<>();

  private final Set<KeyLine> written = new LinkedHashSet<>();
  private final Set<KeyLine> checked = new LinkedHashSet<>();

  /** The state in which the lines were made. */
  private Optional<ShardState> state = Optional.empty();

  private long reservedBytes;
  private long arrivals;
  private long nextCheckNanos;
  private long nextSweepNanos;

  public KeyLines(
      StateMachine machine, RaftCore core, HeapAccount heap, Supplier<OptionalLong> leaderNode) {
    this.machine = machine;
    reader = new EngineReader(machine, machine::stampMillis);
    this.core = core;
    this.heap = heap;
    this.leaderNode = leaderNode;
    machine.keyValues().ifPresent(keys -> keys.tellWrites(this::noteWrite));
  }

  /**
   * @param reply is called once; must not block
   */
  public void take(LineRequest request, Consumer<LineReply> reply, long now) {
    dropIfOutdated();
    if (!core.leadsWithEarlierCommandsApplied()) {
      reply.accept(new LineReply.NotServed(new WriteResult.NotLeader(leaderNode.get())));
      return;
    }
    LineSession session = sessions.get(request.sender());
    switch (request) {
      case LineRequest.Join join -> reply.accept(join(join, now));
      case LineRequest.Leave leave -> {
        if (session != null) {
          remove(session, leave.ticket(), now)
              .filter(_ -> leave.triesOnceMore())
              .ifPresent(place -> place.line().expectLastTry(now));
        }
        reply.accept(LineReply.DONE);
      }
      case LineRequest.Listen listen when session != null && session.id() == listen.session() -> {
        listen.heard().forEach(ticket -> removeIfGet(session, ticket, now));
        session.listen(listen.heard(), reply, now);
      }
      case LineRequest.Listen _ -> reply.accept(LineReply.LOST);
    }
    answerListeners(now);
  }

  private LineReply join(LineRequest.Join join, long now) {
    byte[] key = join.awaited().key();
    if (machine.shardState().filter(shard -> shard.serves(PartitionKey.hash(key))).isEmpty()) {
      return new LineReply.NotServed(new WriteResult.KeyNotInShard());
    }
    if (isIdle()) {
      state = machine.shardState();
      nextCheckNanos = now + CHECK_NANOS;
      nextSweepNanos = now + SWEEP_NANOS;
    }
    KeyLine known = lines.get(new HashedKey(key));
    KeyLine line = known != null ? known : new KeyLine(key, versionOf(key), now);
    if (!tryReserve(bytesOf(join.awaited()) + (known == null ? LINE_BYTES + key.length : 0))) {
      return new LineReply.NotServed(new WriteResult.Ended(new Outcome.Busy(Limit.WAITERS)));
    }
    lines.put(new HashedKey(line.key()), line);
    // No earlier session of the node has this id, also after a restart of this replica.
    LineSession session =
        sessions.computeIfAbsent(join.sender(), _ -> new LineSession(now + arrivals));
    var _ = remove(session, join.ticket(), now); // the answer to an earlier copy was lost
    long since = join.awaited() instanceof Awaited.Turn turn ? now - turn.waitedNanos() : now;
    var place =
        new Place(
            session,
            join.ticket(),
            line,
            join.awaited(),
            since,
            ++arrivals,
            now + join.waitNanos());
    session.add(place, now);
    line.add(place);
    advance(line, now);
    if (!session.takeCall(join.ticket())) {
      return new LineReply.Waiting(session.id());
    }
    removeIfGet(session, join.ticket(), now);
    return new LineReply.Called(List.of(join.ticket()));
  }

  /** A get has ended its wait when it has heard its call. A put ends its turn by a leave. */
  private void removeIfGet(LineSession session, long ticket, long now) {
    if (session.awaitsChange(ticket)) {
      var _ = remove(session, ticket, now);
    }
  }

  private Optional<Place> remove(LineSession session, long ticket, long now) {
    Optional<Place> removed = session.remove(ticket);
    removed.ifPresent(
        place -> {
          release(bytesOf(place.awaited()));
          place.line().remove(place, now);
          advance(place.line(), now);
        });
    return removed;
  }

  /** A client's command has reached this replica, which proposes it next. */
  public void arrived(byte[] command, long now) {
    if (lines.isEmpty()
        || !CommandCodec.isPutOrDelete(command)
        || !(CommandCodec.decodeKeys(command) instanceof Command.Write write)) {
      return;
    }
    KeyLine line = lines.get(new HashedKey(write.key()));
    if (line != null) {
      line.arrived(write, now);
      advance(line, now);
      answerListeners(now);
    }
  }

  private void noteWrite(byte[] key) {
    KeyLine line = lines.isEmpty() ? null : lines.get(new HashedKey(key));
    if (line != null) {
      written.add(line);
    }
  }

  /** Calls the waiters whose time has come. Called in each turn, and after each applied batch. */
  public void update(long now) {
    if (isIdle()) {
      return;
    }
    dropIfOutdated();
    for (KeyLine line : written) {
      line.setVersion(versionOf(line.key()), now);
      advance(line, now);
    }
    written.clear();
    if (now - nextCheckNanos >= 0) {
      nextCheckNanos = now + CHECK_NANOS;
      endSilentSessions(now);
      removeOverduePlaces(now);
      checkLines(now);
    }
    answerListeners(now);
  }

  /** When {@link #update} has to be called next. */
  public OptionalLong wakeAtNanos() {
    return isIdle() ? OptionalLong.empty() : OptionalLong.of(nextCheckNanos);
  }

  private void endSilentSessions(long now) {
    for (var each = sessions.values().iterator(); each.hasNext(); ) {
      LineSession session = each.next();
      if (session.isSilent(now)) {
        each.remove();
        session.places().forEach(place -> remove(session, place.ticket(), now));
      }
    }
  }

  private void removeOverduePlaces(long now) {
    if (now - nextSweepNanos >= 0) {
      nextSweepNanos = now + SWEEP_NANOS;
      sessions.values().stream()
          .flatMap(session -> session.places().stream())
          .filter(place -> now - place.untilNanos() > SWEEP_NANOS)
          .forEach(place -> remove(place.session(), place.ticket(), now));
    }
  }

  private void checkLines(long now) {
    for (var each = checked.iterator(); each.hasNext(); ) {
      KeyLine line = each.next();
      line.advance(now);
      if (line.isUnused(now)) {
        lines.remove(new HashedKey(line.key()));
        release(LINE_BYTES + line.key().length);
        each.remove();
      } else if (!line.needsChecks()) {
        each.remove();
      }
    }
  }

  private void advance(KeyLine line, long now) {
    line.advance(now);
    if (line.needsChecks()) {
      checked.add(line);
    }
  }

  private void answerListeners(long now) {
    sessions.values().forEach(session -> session.answerIfDue(now));
  }

  private OptionalLong versionOf(byte[] key) {
    return reader.find(key, EngineReader.NO_LOCKS, OptionalLong::empty)
            instanceof ShardRead.Answered(Outcome.Found found)
        ? OptionalLong.of(found.version())
        : OptionalLong.empty();
  }

  private boolean isIdle() {
    return sessions.isEmpty() && lines.isEmpty();
  }

  private void dropIfOutdated() {
    if (!isIdle() && (!core.leads() || state.filter(machine::isStillIn).isEmpty())) {
      dropAll();
    }
  }

  /** The waiters learn that they have lost their places. */
  public void dropAll() {
    sessions.values().forEach(LineSession::end);
    sessions.clear();
    lines.clear();
    written.clear();
    checked.clear();
    release(reservedBytes);
  }

  private static long bytesOf(Awaited awaited) {
    return (long) PLACE_BYTES + awaited.key().length;
  }

  private boolean tryReserve(long bytes) {
    boolean hasRoom = heap.tryReserve(bytes);
    reservedBytes += hasRoom ? bytes : 0;
    return hasRoom;
  }

  private void release(long bytes) {
    reservedBytes -= bytes;
    heap.release(bytes);
  }
}
