package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.log.FeatureLevel;
import java.util.Optional;
import java.util.OptionalLong;

/** A client's command to a shard. */
public sealed interface Command permits Command.Write, Transaction, WriteGroup {

  /** The key that decides which shard applies it. */
  byte[] key();

  Optional<IdempotencyKey> idempotencyKey();

  /** The feature level from which on all nodes know it. */
  int featureLevel();

  /** Whether a repeat is applied once and gets the same outcome as the first. */
  default boolean isRepeatable() {
    return idempotencyKey().isPresent();
  }

  /** Whether it may add data, and is refused above a quota. */
  default boolean hasPut() {
    return putCount() > 0;
  }

  default long putCount() {
    return switch (this) {
      case Put _ -> 1;
      case Touch _, Delete _ -> 0;
      case Transaction transaction ->
          transaction.operations().stream().filter(Put.class::isInstance).count();
      case WriteGroup group -> group.writes().stream().filter(Put.class::isInstance).count();
    };
  }

  /** A write of one key. */
  sealed interface Write extends Command, Transaction.Op {

    Condition condition();

    /** The same write on another condition. */
    Write on(Condition other);

    @Override
    default int featureLevel() {
      return switch (this) {
        case Put put -> put.ttlMillis().isEmpty() ? FeatureLevel.FIRST : FeatureLevel.TTL;
        case Delete _ -> FeatureLevel.FIRST;
        case Touch _ -> FeatureLevel.TTL;
      };
    }
  }

  /**
   * @param ttlMillis how long the key lives, 0 for ever; empty: as its keyspace says
   */
  record Put(
      byte[] key,
      byte[] value,
      OptionalLong ttlMillis,
      Condition condition,
      Optional<IdempotencyKey> idempotencyKey)
      implements Write {

    /** Of a key that lives as long as its keyspace says. */
    public Put(
        byte[] key, byte[] value, Condition condition, Optional<IdempotencyKey> idempotencyKey) {
      this(key, value, OptionalLong.empty(), condition, idempotencyKey);
    }

    @Override
    public Write on(Condition other) {
      return new Put(key, value, ttlMillis, other, idempotencyKey);
    }
  }

  record Delete(byte[] key, Condition condition, Optional<IdempotencyKey> idempotencyKey)
      implements Write {

    @Override
    public Write on(Condition other) {
      return new Delete(key, other, idempotencyKey);
    }
  }

  /**
   * Lets a key live for another while. Value and version stay.
   *
   * @param ttlMillis how long from now on; 0: for ever
   */
  record Touch(
      byte[] key, long ttlMillis, Condition condition, Optional<IdempotencyKey> idempotencyKey)
      implements Write {

    @Override
    public Write on(Condition other) {
      return new Touch(key, ttlMillis, other, idempotencyKey);
    }
  }
}
