package dev.kvorum.kvnode.shard.machine.result;

import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.meta.shards.HashRange;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** How a request ended. All outcomes but {@link Unknown} are certain. */
public sealed interface Outcome {

  /** The outcome of a write. */
  sealed interface OfWrite extends Outcome {}

  /**
   * The outcome of a transaction that was judged; it has an outcome for each operation, in their
   * order.
   */
  sealed interface OfTransaction extends OfWrite {
    List<Outcome> operations();

    /** The same end with other outcomes of the operations. */
    OfTransaction with(List<Outcome> changed);
  }

  /** The answer of a shard to the coordinator of a transaction or a deletion; no client gets it. */
  sealed interface OfStep extends OfWrite {}

  /** The outcome of a point read. */
  sealed interface OfRead extends Outcome {}

  /** The request was certainly not carried out, so the client may send it again. */
  sealed interface Refusal extends OfWrite, OfRead {}

  record Created(long version) implements OfWrite {}

  record Replaced(long version) implements OfWrite {}

  /**
   * @param version of the deletion; later versions of the key are higher
   */
  record Deleted(long version) implements OfWrite {}

  /**
   * @param value the number that the key has now
   * @param created whether the key didn't exist
   * @param ttlMillis how long the key still lives, if the add has {@code ttlIfNone}
   */
  record Added(long version, long value, boolean created, OptionalLong ttlMillis)
      implements OfWrite {
    public Added(long version, long value, boolean created) {
      this(version, value, created, OptionalLong.empty());
    }
  }

  /** Nothing was added: the key's value is no decimal number of 64 bits. */
  record NotANumber() implements OfWrite {}

  /**
   * Nothing was added: the result would be beyond the bounds, or beyond 64 bits.
   *
   * @param current the number that the key has
   * @param ttlMillis as of {@link Added}
   */
  record OutOfRange(long current, OptionalLong ttlMillis) implements OfWrite {
    public OutOfRange(long current) {
      this(current, OptionalLong.empty());
    }
  }

  /** There was nothing to delete. */
  record NothingToDelete() implements OfWrite {}

  /**
   * @param current version of the key, empty if it does not exist
   */
  record PreconditionFailed(OptionalLong current) implements OfWrite {}

  /** The idempotency key was already used for another request. */
  record IdempotencyKeyReused() implements OfWrite {}

  /**
   * The writer has sent a later request since. This copy did nothing; whether an earlier one was
   * applied is no longer known.
   */
  record Superseded() implements OfWrite {}

  /** Nothing was done: the writer's request would have more than its number of writes. */
  record TooManyWrites() implements OfWrite {}

  /** The write was proposed and its outcome isn't known: it may be applied now, later or never. */
  record Unknown() implements OfWrite {}

  record Committed(List<Outcome> operations) implements OfTransaction {
    @Override
    public Committed with(List<Outcome> changed) {
      return new Committed(changed);
    }
  }

  /** Nothing was changed: the condition of one operation didn't hold. */
  record NotCommitted(List<Outcome> operations) implements OfTransaction {
    @Override
    public NotCommitted with(List<Outcome> changed) {
      return new NotCommitted(changed);
    }
  }

  /**
   * The outcomes of a group of writes, in the order of its writes; {@link NotDone} for those whose
   * keys another shard owns.
   */
  record GroupWritten(List<Outcome> writes) implements OfWrite {}

  /**
   * Of an operation that only checks: its condition held.
   *
   * @param current version of the key, empty if it does not exist
   */
  record ConditionHeld(OptionalLong current) implements Outcome {}

  /** Of an operation or write that was not carried out, without a fault of its own. */
  record NotDone() implements Outcome {}

  NotDone NOT_DONE = new NotDone();

  /** Of an operation: the values that the transaction's keys have are too large together. */
  record ValuesTooLarge() implements Outcome {}

  /**
   * @param ttlMillis how long the key still lives, about; empty: for ever
   * @param deadlineMillis the stamp at which it expires; empty without a TTL, or if it isn't told
   * @param staleness age of the answer in nanoseconds; empty if it is current, or if its age is not
   *     known
   */
  record Found(
      byte[] value,
      long version,
      OptionalLong ttlMillis,
      OptionalLong deadlineMillis,
      OptionalLong staleness)
      implements OfRead {

    public Found(byte[] value, long version, OptionalLong ttlMillis, OptionalLong staleness) {
      this(value, version, ttlMillis, OptionalLong.empty(), staleness);
    }

    /** A key that doesn't expire. */
    public Found(byte[] value, long version, OptionalLong staleness) {
      this(value, version, OptionalLong.empty(), staleness);
    }
  }

  /** The key does not exist. */
  record Missing(OptionalLong staleness) implements OfRead {}

  /** The keys are locked, and the operations will have these outcomes if all others hold. */
  record Prepared(long ticket, List<Outcome> operations) implements OfStep {}

  /**
   * The decision on an attempt.
   *
   * @param outcome of the transaction; empty if the attempt was aborted before it was judged
   * @param tickets none unless this attempt has committed it
   */
  record Decided(Optional<OfTransaction> outcome, Tickets tickets) implements OfStep {
    public static final Decided ABORTED = new Decided(Optional.empty(), Tickets.NONE);
  }

  /** The attempt will never be decided, or its decision was carried out and dropped. */
  record Forgotten(long fence) implements OfStep {}

  /** The step is carried out for the hashes that the shard owns. */
  record Finished(HashRange owned) implements OfStep {}

  /** Nothing was done: the shard owns only some of the keys. */
  record PartlyOwned(HashRange owned) implements OfStep {}

  /** Nothing was done: to wait for a key might deadlock the attempt. */
  record MayDeadlock() implements OfStep {}

  /**
   * A shard has deleted the first keys of a range.
   *
   * @param upToVersion keys with a higher version were written after the deletion had begun
   * @param next the first key that it has not looked at; empty at the end of the range
   */
  record KeysDeleted(int keys, long upToVersion, Optional<HashedKey> next) implements OfStep {}

  /** A transaction has locked a key. */
  record Locked() implements Refusal {}

  /** A node has reached a limit, and the same request may succeed a little later. */
  record Busy(Limit limit) implements Refusal {}

  /** Within the deadline no leader was found, or none that could confirm its leadership. */
  record NoLeader() implements Refusal {}

  /** This node belongs to no cluster, so it can't know where the key is. */
  record NotAMember() implements Refusal {}

  /** Not all nodes know this command: the upgrade of the cluster is not finished. */
  record FeatureNotEnabled() implements Refusal {}

  record NoSuchKeyspace() implements Refusal {}

  /** The keyspace is leaderless, and this needs an order of its writes. */
  record NeedsRaft(String keyspace) implements Refusal {}

  /**
   * Too few replicas of a leaderless shard have answered.
   *
   * @param answering how many answered last
   * @param replicas that the shard has
   * @param limit at which a replica has refused to answer
   */
  record NoQuorum(int answering, int replicas, Optional<Limit> limit) implements Refusal {
    public NoQuorum(int answering, int replicas) {
      this(answering, replicas, Optional.empty());
    }
  }

  /** The keyspace is being made. */
  record KeyspaceNotReady() implements Refusal {}

  /** The keyspace is read-only. */
  record ReadOnly() implements Refusal {}

  /** The keyspace is above its quota: only deletions are accepted. */
  record QuotaExceeded() implements Refusal {}

  /** A node's heap has no room for more keys of the engine {@code memory}. */
  record MemoryFull() implements Refusal {}

  /** Disk space is short: only deletions are accepted. */
  record DiskFull() implements Refusal {}

  /** The shard or a node has no room to remember another request; none is dropped early. */
  record IdempotencyTableFull(Limit limit) implements Refusal {
    /** As a shard gives it, which knows no users. */
    public IdempotencyTableFull() {
      this(Limit.RETRY_RECORDS);
    }
  }
}
