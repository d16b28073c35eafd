package dev.kvorum.kvnode.shard.machine.command;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A client's command to a shard. */
public sealed interface Command extends Proposal permits Command.Write, Transaction, WriteGroup {

  /** The key that decides which shard applies it. */
  byte[] key();

  @Override
  default int hash() {
    return PartitionKey.hash(key());
  }

  @Override
  Optional<RequestId> requestId();

  /** A single touch passes shared locks, as it changes neither value nor version. */
  @Override
  default List<KeyAccess> accesses() {
    return switch (this) {
      case Write write -> List.of(new KeyAccess(write.key(), !(write instanceof Touch)));
      case Transaction transaction -> KeyAccess.of(transaction.operations());
      case WriteGroup group -> KeyAccess.of(group.writes());
    };
  }

  @Override
  default int featureLevel() {
    return switch (this) {
      case Write write -> featureLevelOf(write);
      case Transaction transaction -> featureLevel(transaction.operations());
      case WriteGroup group -> featureLevel(group.writes());
    };
  }

  static int featureLevel(List<? extends Transaction.Op> operations) {
    int level = FeatureLevel.OLDEST;
    for (Transaction.Op each : operations) {
      level = Math.max(level, featureLevelOf(each));
    }
    return level;
  }

  private static int featureLevelOf(Transaction.Op operation) {
    return operation instanceof Put put && put.keepsTtl()
        ? FeatureLevel.KEPT_TTLS
        : FeatureLevel.OLDEST;
  }

  /** Whether a repeat is applied once and gets the same outcome as the first. */
  default boolean isRepeatable() {
    return requestId().isPresent();
  }

  /** Whether it may add data, and is refused above a quota. */
  default boolean hasPut() {
    return putCount() > 0;
  }

  @Override
  default long putCount() {
    return switch (this) {
      case Put _, Add _ -> 1;
      case Touch _, Delete _ -> 0;
      case Transaction transaction -> putCount(transaction.operations());
      case WriteGroup group -> putCount(group.writes());
    };
  }

  static long putCount(List<? extends Transaction.Op> operations) {
    return operations.stream()
        .filter(each -> each instanceof Write write && write.hasPut())
        .count();
  }

  /** A write of one key. */
  sealed interface Write extends Command, Transaction.Op {

    @Override
    Condition condition();

    /** The same write on another condition. */
    Write on(Condition other);

    /** The same write with another request id. */
    default Write with(Optional<RequestId> id) {
      return switch (this) {
        case Put put -> put.with(put.condition(), id);
        case Add add -> add.with(add.condition(), id);
        case Touch(byte[] key, long ttl, Condition condition, _) ->
            new Touch(key, ttl, condition, id);
        case Delete(byte[] key, Condition condition, _) -> new Delete(key, condition, id);
      };
    }
  }

  /**
   * @param ttlMillis how long the key lives, 0 for ever; empty: as its keyspace says
   * @param keepsTtl whether a living key keeps its deadline, or stays without one. Such a put has
   *     no TTL of its own, so a key that it makes lives as long as its keyspace says.
   */
  record Put(
      byte[] key,
      byte[] value,
      OptionalLong ttlMillis,
      boolean keepsTtl,
      Condition condition,
      Optional<RequestId> requestId)
      implements Write {

    public Put {
      if (keepsTtl && ttlMillis.isPresent()) {
        throw new IllegalArgumentException("a put that both keeps and sets a TTL");
      }
    }

    /** A put that replaces the key's deadline. */
    public Put(
        byte[] key,
        byte[] value,
        OptionalLong ttlMillis,
        Condition condition,
        Optional<RequestId> requestId) {
      this(key, value, ttlMillis, false, condition, requestId);
    }

    /** Of a key that lives as long as its keyspace says. */
    public Put(byte[] key, byte[] value, Condition condition, Optional<RequestId> requestId) {
      this(key, value, OptionalLong.empty(), condition, requestId);
    }

    /** A put that changes only the value of a living key. */
    public static Put keepingTtl(
        byte[] key, byte[] value, Condition condition, Optional<RequestId> requestId) {
      return new Put(key, value, OptionalLong.empty(), true, condition, requestId);
    }

    @Override
    public Write on(Condition other) {
      return with(other, requestId);
    }

    private Put with(Condition other, Optional<RequestId> id) {
      return new Put(key, value, ttlMillis, keepsTtl, other, id);
    }
  }

  record Delete(byte[] key, Condition condition, Optional<RequestId> requestId) implements Write {

    @Override
    public Write on(Condition other) {
      return new Delete(key, other, requestId);
    }
  }

  /**
   * Lets a key live for another while. Value and version stay.
   *
   * @param ttlMillis how long from now on; 0: for ever
   */
  record Touch(byte[] key, long ttlMillis, Condition condition, Optional<RequestId> requestId)
      implements Write {

    @Override
    public Write on(Condition other) {
      return new Touch(key, ttlMillis, other, requestId);
    }
  }

  /**
   * Adds to the decimal number that a key has; a missing key counts as 0. A living key keeps its
   * deadline.
   *
   * @param min the lowest result that is allowed
   * @param max the highest
   * @param ttlMillis as for a put, if the key is made
   * @param ttlIfNone whether a living key without a deadline gets the TTL too, even if the result
   *     is out of range. The outcome then has the time that is left.
   */
  record Add(
      byte[] key,
      long by,
      long min,
      long max,
      OptionalLong ttlMillis,
      boolean ttlIfNone,
      Condition condition,
      Optional<RequestId> requestId)
      implements Write {
    @Override
    public Write on(Condition other) {
      return with(other, requestId);
    }

    private Add with(Condition other, Optional<RequestId> id) {
      return new Add(key, by, min, max, ttlMillis, ttlIfNone, other, id);
    }
  }
}
