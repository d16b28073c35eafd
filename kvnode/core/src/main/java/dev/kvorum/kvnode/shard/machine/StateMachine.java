package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.command.ForwardId;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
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
   * #reload}. Returns false, and changes nothing, if the engine {@link #isNeeded}.
   */
  boolean unload();

  /**
   * Whether other replicas here still read this engine. Then its content must not be replaced, and
   * no snapshot may take its place.
   */
  boolean isNeeded();

  /** A durable snapshot has the state as of an index. */
  void settled(long index);

  /** The engine was opened or replaced: loads the state that is kept in memory again. */
  void reload();

  Engine engine();

  /**
   * The shard's state as of the last entry applied. Empty where it isn't known, and for a moment
   * while it changes. Thread-safe; to read keys from the engine, use {@link EngineReader}.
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

  /**
   * Whether a write has ever reached the shard, also one that changed nothing or whose key is gone.
   * Each sets the stamp, which splits and merges pass on. Ask after {@link #shardState}: the answer
   * covers at least all entries up to that state. Thread-safe.
   */
  default boolean wasWritten() {
    return stampMillis() != 0;
  }

  /**
   * The stamp from which on keys may have expired; {@link StoredValue#NEVER} if there are none with
   * a TTL. Thread-safe.
   */
  long nextExpiryMillis();

  /** Whether keys may have a TTL, also in a frozen shard, where none expires. Thread-safe. */
  default boolean hasDeadlines() {
    return false;
  }

  /**
   * The same for expired keys and for changes that are no longer to be kept: the leader proposes to
   * remove both at once. Thread-safe.
   */
  long nextRemovalMillis();

  /**
   * The stamp from which on {@link CommandCodec#cleanUp} has work beyond {@link
   * #nextRemovalMillis}.
   */
  default long nextCleanupMillis() {
    return StoredValue.NEVER;
  }

  default Footprint footprint() {
    return Footprint.NONE;
  }

  /** The last version that the engine has for certain; 0 without versions. Thread-safe. */
  default long version() {
    return 0;
  }

  /** Only a shard with keys and a leader has them. Thread-safe. */
  default Optional<TransactionTables> transactions() {
    return Optional.empty();
  }

  /** The stamp of the oldest change in the history, or {@link StoredValue#NEVER}. Thread-safe. */
  default long oldestChangeMillis() {
    return StoredValue.NEVER;
  }

  /** How many expired keys this machine has removed. Thread-safe. */
  long expiredKeys();

  /** Of a leaderless replica. Thread-safe. */
  default RegisterState registerState() {
    return RegisterState.NEW;
  }

  /** Only a leaderless replica has one. Thread-safe. */
  default Optional<KeyJournal> journal() {
    return Optional.empty();
  }

  /**
   * The feature level from which on all nodes know a command, which another node has encoded.
   * Thread-safe.
   *
   * @throws IllegalArgumentException if {@link #apply} would not understand it
   */
  int featureLevel(byte[] command);

  /**
   * The first command that a new leader proposes for the shard, if no applied entry shows that the
   * shard has begun. It may have begun all the same: a second such command changes nothing.
   */
  Optional<byte[]> firstCommand();

  /**
   * Reads changes of keys. Empty if this replica has applied less than the client may have seen:
   * another one may answer, or this one when it has caught up. Thread-safe.
   */
  Optional<ShardChanges> changes(ChangesRequest request);

  /** From now on tells this listener of changes of keys. Called before the first entry. */
  void tellChanges(ChangeListener listener);

  /** The mark of a command that a follower's node has forwarded. */
  default Optional<ForwardId> forwardId(byte[] command) {
    return Optional.empty();
  }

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
