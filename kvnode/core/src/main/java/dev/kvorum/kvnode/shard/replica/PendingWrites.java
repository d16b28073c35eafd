package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/** Proposed writes in the order of their log positions, until their outcome is certain. */
final class PendingWrites implements StateMachine.Applied {

  private record Proposed(LogPosition position, PendingWrite write) {}

  private final Deque<Proposed> proposed = new ArrayDeque<>();

  int size() {
    return proposed.size();
  }

  /**
   * A later leader may have truncated earlier proposals, whose positions are then used again. The
   * outcome of these is unknown:
   *
   * <ol>
   *   <li>A proposes at index 7 and reaches only B. C, elected without them, overwrites 7 on A and
   *       dies.
   *   <li>B, whose log has A's entry at 7, is elected by members that have nothing there, and
   *       commits the entry after all.
   *   <li>If A, leading or not, had told its client meanwhile that the write never happened, the
   *       client would have made it twice.
   * </ol>
   */
  void add(LogPosition logPosition, PendingWrite write) {
    while (!proposed.isEmpty() && proposed.getLast().position().index() >= logPosition.index()) {
      proposed.removeLast().write().end(new Outcome.Unknown());
    }
    proposed.addLast(new Proposed(logPosition, write.withoutCommand()));
  }

  @Override
  public boolean wantsOutcome(Entry entry) {
    return !proposed.isEmpty();
  }

  /**
   * An entry was applied, which decides the outcome of the write that was proposed at its index.
   */
  @Override
  public void applied(Entry entry, WriteResult end) {
    passed(entry.index() - 1);
    Proposed first = proposed.peekFirst();
    if (first != null && first.position().index() == entry.index()) {
      proposed.removeFirst();
      if (first.position().term() == entry.term()) {
        first.write().end(end);
      } else {
        lost(first);
      }
    }
  }

  /**
   * Everything up to an index was applied. A write that was proposed there and not applied is
   * replaced by another entry for good.
   */
  void passed(long index) {
    while (!proposed.isEmpty() && proposed.getFirst().position().index() <= index) {
      lost(proposed.removeFirst());
    }
  }

  /** A snapshot covers these positions: whether it includes the writes isn't known. */
  void covered(long index) {
    while (!proposed.isEmpty() && proposed.getFirst().position().index() <= index) {
      proposed.removeFirst().write().end(new Outcome.Unknown());
    }
  }

  /** Ends writes whose deadline has passed as unknown: they may still be committed. */
  void expire(long nowNanos) {
    proposed.removeIf(
        each -> {
          boolean over = each.write().isOver(nowNanos);
          if (over) {
            each.write().end(new Outcome.Unknown());
          }
          return over;
        });
  }

  void endAll() {
    while (!proposed.isEmpty()) {
      proposed.removeFirst().write().end(new Outcome.Unknown());
    }
  }

  private static void lost(Proposed replaced) {
    Invariant.check(replaced.position().index() > 0, "log indices begin at 1");
    replaced.write().end(new WriteResult.NotLeader(OptionalLong.empty()));
  }
}
