package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.command.ForwardId;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The writes that this node has forwarded to the leader of a replica here. The replica's own log
 * tells how they end if the leader doesn't (safety rule A23): a write is valid in one term, and all
 * committed entries of that term come before the first of a later one.
 *
 * <p>Requests use {@link #begin} and its result; all else runs on the replica thread.
 */
public final class ForwardedWrites {
  private final long replica;
  private final StateMachine machine;
  private final AtomicLong lastNumber;
  private final Map<ForwardId, Write> open = new ConcurrentHashMap<>();

  /** Of the last applied entry. Written after the results of all entries up to that one. */
  private volatile long appliedTerm;

  /**
   * @param lastNumber random for each start: a write of the start before may still be on its way
   */
  ForwardedWrites(long replica, StateMachine machine, long lastNumber) {
    this.replica = replica;
    this.machine = machine;
    this.lastNumber = new AtomicLong(lastNumber);
  }

  /** Called before the write is sent to the leader of the term in the replica's status. */
  public Write begin(RaftStatus status) {
    var id = new ForwardId(replica, lastNumber.incrementAndGet(), status.term());
    var write = new Write(id, status.commit());
    open.put(write.id, write);
    return write;
  }

  boolean waitsFor(Entry entry) {
    return find(entry).isPresent();
  }

  void applied(Entry entry, WriteResult end) {
    find(entry).ifPresent(write -> write.applied = end);
  }

  /** A batch was applied whose last entry has this term. */
  void reached(long term) {
    appliedTerm = term;
  }

  /** A snapshot has taken the place of the entries up to an index. */
  void restored(long index) {
    open.values().stream()
        .filter(write -> write.committedBefore < index)
        .forEach(write -> write.mayBeInSnapshot = true);
  }

  private Optional<Write> find(Entry entry) {
    return open.isEmpty() || entry.kind() != EntryKind.COMMAND
        ? Optional.empty()
        : machine.keyValues().flatMap(keys -> keys.forwardId(entry.data())).map(open::get);
  }

  /** One attempt of a write. Thread-safe. */
  public final class Write implements AutoCloseable {
    private final ForwardId id;

    /** The log was committed up to here before the write was sent, so its entry comes later. */
    private final long committedBefore;

    private volatile @Nullable WriteResult applied;
    private volatile boolean mayBeInSnapshot;

    private Write(ForwardId id, long committedBefore) {
      this.id = id;
      this.committedBefore = committedBefore;
    }

    public ForwardId id() {
      return id;
    }

    /** Whether the replica has applied an entry of a later term: it will learn nothing more. */
    public boolean isTermOver() {
      return appliedTerm > id.term();
    }

    /** How the write has ended, if the log proves it. */
    public Optional<WriteResult> result() {
      boolean isTermOver = isTermOver(); // first: the entry may be applied between the two reads
      WriteResult end = applied;
      if (end != null) {
        return Optional.of(end);
      }
      return isTermOver && !mayBeInSnapshot
          ? Optional.of(new WriteResult.NotLeader(OptionalLong.empty()))
          : Optional.empty();
    }

    @Override
    public void close() {
      open.remove(id);
    }
  }
}
