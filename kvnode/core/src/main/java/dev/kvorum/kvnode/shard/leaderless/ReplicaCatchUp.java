package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.register.JournalPosition;
import dev.kvorum.kvnode.shard.machine.register.KeyJournal;
import dev.kvorum.kvnode.shard.machine.register.RegisterCommand;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps one leaderless replica here at the end of the other replicas' journals. It reads them once
 * a second while there are writes, so that after an absence only the missed writes are left, and at
 * once when a node is back. {@link JournalFollower} runs it; other threads may ask whether it is
 * current, and for its gaps.
 */
final class ReplicaCatchUp {

  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** About 30,000 entries. The engine is asked for older ones. */
  private static final int KNOWN_CHUNKS_MAX = 512;

  private final RaftReplica replica;
  private final KeyJournal journal;
  private final Absences absences;

  /** By id of the other replica. */
  private final Map<Long, JournalCursor> cursors = new ConcurrentHashMap<>();

  private Optional<Attempt> last = Optional.empty();

  /** Taken before the last attempt that came to the end of all journals within reach. */
  private volatile Optional<Absences.Mark> caughtUp = Optional.empty();

  /**
   * @param ownEnd of the journal here when it began: if that grows, so do the others
   * @param isQuiet whether it has succeeded, and found no new entry
   */
  private record Attempt(
      Absences.Mark mark, JournalPosition ownEnd, boolean isQuiet, long endNanos) {}

  ReplicaCatchUp(RaftReplica replica, Absences absences) {
    this.replica = replica;
    this.absences = absences;
    journal = RegisterMachine.of(replica.machine()).journal();
  }

  /** Whether the replica has all writes of the nodes that it reaches, by their journals. */
  boolean isCurrent(ShardDescriptor shard) {
    // In this order: an attempt notes its gaps before its mark.
    return caughtUp
            .filter(mark -> mark.epoch() == shard.epoch() && !absences.isAnySince(mark))
            .isPresent()
        && suffices(shard);
  }

  /**
   * Whether the journals bring all missed writes, as far as is known. They never replace the sweep
   * of a new epoch: only that lets replicas change and deletions be forgotten (rules L7 to L9).
   */
  boolean suffices(ShardDescriptor shard) {
    return RegisterMachine.of(replica.machine()).registerState().wholeEpoch() == shard.epoch()
        && gaps(shard).isEmpty();
  }

  /** The cursors that wait for a sweep, by node. */
  Map<Long, JournalCursor> gaps(ShardDescriptor shard) {
    Map<Long, JournalCursor> gaps = new TreeMap<>();
    for (long node : absences.others(shard)) {
      JournalCursor cursor = cursors.get(shard.replicaOn(node).orElseThrow());
      if (cursor != null && cursor.hasGap()) {
        gaps.put(node, cursor);
      }
    }
    return gaps;
  }

  boolean isDue(ShardDescriptor shard) {
    return last.filter(before -> mayWait(before, shard)).isEmpty();
  }

  private boolean mayWait(Attempt before, ShardDescriptor shard) {
    if (before.mark().epoch() != shard.epoch() || absences.isAnyBack(before.mark())) {
      return false;
    }
    return absences.node().clock().nanos() - before.endNanos() < PAUSE_NANOS
        || before.isQuiet()
            && before.ownEnd().equals(journal.state().end())
            && !absences.isAnySince(before.mark())
            && followed().equals(journal.state().followed());
  }

  void run(OwnReplica own) {
    Absences.Mark mark = absences.mark(replica.id(), own.shard());
    JournalPosition ownEnd = journal.state().end();
    boolean isQuiet = false;
    try {
      boolean isDone = absences.isEnough(own.shard(), readJournals(own));
      if (isDone) {
        caughtUp = Optional.of(mark);
      }
      Map<Long, JournalPosition> followed = followed();
      if (followed.equals(journal.state().followed())) {
        isQuiet = isDone;
      } else {
        own.log(new RegisterCommand.Followed(own.shard().epoch(), followed)); // or the next time
      }
    } finally {
      last = Optional.of(new Attempt(mark, ownEnd, isQuiet, absences.node().clock().nanos()));
    }
  }

  /** Returns the nodes whose journals it has read to the end. */
  private Set<Long> readJournals(OwnReplica own) {
    ShardDescriptor shard = own.shard();
    JournalPosition since = last.map(Attempt::ownEnd).orElse(JournalPosition.EMPTY);
    long[] known = journal.fingerprintsSince(since, KNOWN_CHUNKS_MAX);
    cursors.keySet().retainAll(shard.replicas().stream().map(Placement::replica).toList());
    Set<Long> answered = new HashSet<>();
    for (long node : absences.others(shard)) {
      long other = shard.replicaOn(node).orElseThrow();
      JournalCursor cursor = cursors.computeIfAbsent(other, this::storedCursor);
      if (absences.isConnected(node)) {
        new JournalCopy(own, node, known)
            .from(cursor)
            .ifPresent(
                atEnd -> {
                  cursors.put(other, atEnd);
                  answered.add(node);
                });
      }
    }
    return answered;
  }

  private JournalCursor storedCursor(long other) {
    return new JournalCursor(journal.state().followed().getOrDefault(other, JournalPosition.EMPTY));
  }

  /** The positions that may be stored: a restart would forget a gap. */
  private Map<Long, JournalPosition> followed() {
    Map<Long, JournalPosition> followed = new TreeMap<>();
    cursors.forEach(
        (other, cursor) -> {
          if (!cursor.hasGap()) {
            followed.put(other, cursor.position());
          }
        });
    return followed;
  }
}
