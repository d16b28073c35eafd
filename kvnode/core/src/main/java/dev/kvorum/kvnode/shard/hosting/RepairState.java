package dev.kvorum.kvnode.shard.hosting;

import java.util.OptionalLong;

/** Whether a replica is being repaired, and how far that is. */
sealed interface RepairState {

  /** How often the replica has tried its own files again since it was last rebuilt. */
  int retries();

  record Sound(int retries) implements RepairState {}

  enum Stage {
    /** It serves what it can read. */
    SERVING,
    /** It has no state, and may not get a copy yet. */
    WAITING,
    /** It asks its leader for a snapshot. */
    COPYING,
    /** It is opened from its own files again. */
    RETRYING
  }

  /**
   * @param cause empty if only an administrator wants it rebuilt
   * @param operation that asks for the rebuild
   * @param isCounted whether the {@link RepairPolicy} has permitted and counted the repair
   * @param waitsSinceNanos when it last followed a leader, or tried its own files
   * @param foundAt in nanoseconds; it tells this damage from a later one
   */
  record Damaged(
      Stage stage,
      String cause,
      OptionalLong operation,
      boolean isCounted,
      int retries,
      long waitsSinceNanos,
      long foundAt)
      implements RepairState {

    boolean hasState() {
      return stage == Stage.SERVING;
    }

    Damaged in(Stage next) {
      return new Damaged(next, cause, operation, isCounted, retries, waitsSinceNanos, foundAt);
    }

    Damaged requestedBy(long id) {
      return new Damaged(
          stage, cause, OptionalLong.of(id), isCounted, retries, waitsSinceNanos, foundAt);
    }

    Damaged withCounted(boolean counted) {
      return new Damaged(stage, cause, operation, counted, retries, waitsSinceNanos, foundAt);
    }

    Damaged waitingSince(long now) {
      return new Damaged(stage, cause, operation, isCounted, retries, now, foundAt);
    }

    Damaged retriedAt(long now) {
      return new Damaged(stage, cause, operation, isCounted, retries + 1, now, foundAt);
    }
  }
}
