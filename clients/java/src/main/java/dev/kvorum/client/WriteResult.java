package dev.kvorum.client;

import java.util.Optional;

/** The result of a write with a {@link Condition}. */
public sealed interface WriteResult {
  /** Returns whether this is {@link Written}. */
  default boolean isWritten() {
    return this instanceof Written;
  }

  /**
   * The condition held, and the write was applied.
   *
   * @param version of the key now; after a deletion, that of the deletion
   * @param isCreated whether the key did not exist before; always false in a leaderless keyspace
   */
  record Written(Version version, boolean isCreated) implements WriteResult {}

  /**
   * Nothing was changed: the condition did not hold, or there was no key to delete or to touch.
   *
   * @param current the version of the key; empty if it does not exist
   */
  record ConditionFailed(Optional<Version> current) implements WriteResult {}
}
