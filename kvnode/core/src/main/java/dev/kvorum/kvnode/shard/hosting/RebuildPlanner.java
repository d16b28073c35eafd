package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.meta.nodes.NodeHealth.Repair;
import dev.kvorum.kvnode.shard.hosting.RepairState.Damaged;
import dev.kvorum.kvnode.shard.hosting.RepairState.Stage;

/**
 * Decides the next step of one replica's repair. Pure.
 *
 * @param retryAfterNanos the first pause before a replica tries its own files again
 */
record RebuildPlanner(long retryAfterNanos, long now) {

  private static final int DOUBLINGS_MAX = 4;

  /** Where a replica could get a copy. */
  enum Source {
    /** It leads, or knows no leader that can read its own data. */
    NONE,
    /** Its leader would pass damage on, and a better one may come (safety rule C10). */
    SUSPECT_LEADER,
    LEADER,
    /** As {@link #LEADER}, but another replica of its keyspace is copied first. */
    LEADER_LATER,
    /**
     * It has a leader, but its files have keys that the child of its split still needs. It treats
     * them as a last copy, so that the two never wait for each other.
     */
    LEADER_AFTER_CHILD,
    /** Meta replaces a leaderless replica that has others. */
    REPLACEMENT
  }

  enum Action {
    NONE,
    /** An I/O error may pass, and a shard's only replica can't be rebuilt. */
    READ_AGAIN,
    REOPEN
  }

  record Step(Damaged next, Action action) {}

  /**
   * @param policy what it says of one more repair
   */
  Step next(Damaged before, Source source, Repair policy) {
    boolean isLastCopy = source == Source.NONE || source == Source.LEADER_AFTER_CHILD;
    boolean hasSource = !isLastCopy && source != Source.SUSPECT_LEADER;
    boolean counts = hasSource && before.operation().isEmpty() && policy == Repair.AUTOMATIC;
    Damaged found = before.withCounted(before.isCounted() || counts);
    boolean follows = !isLastCopy && source != Source.REPLACEMENT;
    boolean mayCopy = hasSource && follows && (found.isCounted() || found.operation().isPresent());
    return switch (found.stage()) {
      // It serves what it can until it follows a sound leader; meta takes its leadership away.
      case SERVING -> mayCopy ? new Step(found.in(Stage.WAITING), Action.REOPEN) : serve(found);
      case WAITING, COPYING -> {
        Stage stage = mayCopy && source == Source.LEADER ? Stage.COPYING : Stage.WAITING;
        yield follows
            ? new Step(found.in(stage).waitingSince(now), Action.NONE)
            : awaitLeader(found);
      }
      case RETRYING -> new Step(found, Action.NONE);
    };
  }

  private Step serve(Damaged found) {
    return !found.cause().isEmpty() && isRetryDue(found)
        ? new Step(found.retriedAt(now), Action.READ_AGAIN)
        : new Step(found, Action.NONE);
  }

  private Step awaitLeader(Damaged found) {
    return isRetryDue(found)
        ? new Step(found.in(Stage.RETRYING).retriedAt(now), Action.REOPEN)
        : new Step(found.in(Stage.WAITING), Action.NONE);
  }

  /** The pauses double. */
  private boolean isRetryDue(Damaged found) {
    return now - found.waitsSinceNanos()
        >= retryAfterNanos << Math.min(found.retries(), DOUBLINGS_MAX);
  }
}
