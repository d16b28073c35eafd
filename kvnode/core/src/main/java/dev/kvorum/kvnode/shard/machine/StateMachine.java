package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.machine.time.TimeState;
import java.util.List;
import java.util.Optional;

/**
 * The state machine behind a replica's log. Deterministic: all replicas that apply the same entries
 * have the same state.
 */
public interface StateMachine {

  /**
   * How many of these entries can form the next batch. 0 if the first can't be applied yet: the
   * caller asks again later.
   */
  int ready(List<Entry> entries);

  /**
   * Applies entries that follow the last applied one, and are {@link #ready}, as one batch; then
   * reports the end of each command, in order.
   */
  void apply(List<Entry> entries, Applied applied);

  /**
   * The engine's content is about to be replaced on another thread: publishes no state until {@link
   * #reload}. Returns false, and changes nothing, if the engine {@link KeyValueMachine#isNeeded}.
   */
  boolean unload();

  /** The engine was opened or replaced: loads the state that is kept in memory again. */
  void reload();

  Engine engine();

  /** This machine, if its shard has keys and a leader. */
  default Optional<KeyValueMachine> keyValues() {
    return Optional.empty();
  }

  /** This machine, if it is of the given class. A wrapper returns the machine that it wraps. */
  default <T extends StateMachine> Optional<T> as(Class<T> kind) {
    return kind.isInstance(this) ? Optional.of(kind.cast(this)) : Optional.empty();
  }

  /**
   * The shard's state as of the last entry applied. Empty where it isn't known, and for a moment
   * while it changes. Thread-safe; to read keys from the engine, use {@code EngineReader}.
   */
  Optional<ShardState> shardState();

  /**
   * Whether the shard has had this state ever since {@link #shardState} returned it. An equal one
   * isn't enough: a restore in between may have emptied the engine for a while. Thread-safe.
   */
  default boolean isStillIn(ShardState state) {
    return shardState().orElse(null) == state;
  }

  /**
   * The stamp of the last entry applied, in milliseconds since the epoch; 0 for a machine without
   * stamps. The engine has at least all entries up to it. Thread-safe.
   */
  long stampMillis();

  /** How far the date was ahead of the shard's time; empty if the shard has no logged date. */
  default Optional<Long> dateAheadMillis() {
    return keyValues().flatMap(keys -> keys.time().date()).map(TimeState.LoggedDate::aheadMillis);
  }

  /**
   * Whether a write has ever reached the shard, also one that changed nothing or whose key is gone.
   * Each sets the stamp, which splits and merges pass on. Ask after {@link #shardState}: the answer
   * covers at least all entries up to that state. Thread-safe.
   */
  default boolean wasWritten() {
    return stampMillis() != 0;
  }

  default Footprint footprint() {
    return Footprint.NONE;
  }

  /**
   * The feature level from which on all nodes know a command, which another node has encoded.
   * Thread-safe.
   *
   * @throws IllegalArgumentException if {@link #apply} would not understand it
   */
  int featureLevel(byte[] command);

  /** Completes a command before it is proposed, with the leader's stamp. */
  void stamp(byte[] command, long stamp);

  /** Receives the end of each command. */
  @FunctionalInterface
  interface Applied {
    void applied(Entry entry, WriteResult end);

    /**
     * Whether any client waits here for the end of an entry. If not, a plain put counts as a
     * creation: to look up whether the key existed may cost a read from disk.
     */
    default boolean wantsOutcome(Entry entry) {
      return true;
    }
  }
}
