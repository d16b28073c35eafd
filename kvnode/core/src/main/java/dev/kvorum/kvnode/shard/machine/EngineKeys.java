package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.DifferingKey;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.meta.PartitionKey;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/** The key layout of a replica's engine: the first byte of an engine key gives its kind. */
public final class EngineKeys {

  /** The counters of the state machine. */
  static final byte[] COUNTERS = {0};

  /** Meta's complete state. */
  static final byte[] CLUSTER = {0};

  /** The {@link ShardState}. */
  public static final byte[] SHARD = {0, 1};

  /** The {@link RegisterState}. */
  static final byte[] REGISTERS = {0, 2};

  /** The progress of the {@link ExpiryIndexUpgrade}. */
  static final byte[] EXPIRY_UPGRADE = {0, 3};

  /** The {@link StoredJournal}. */
  public static final byte[] JOURNAL = {0, 4};

  private static final byte DATA = 1;
  private static final byte DEDUPE = 2;
  private static final byte EXPIRY = 3;
  private static final byte CHANGE = 4;
  private static final byte WRITER = 5;
  private static final int EXPIRY_PREFIX_BYTES = 1 + Long.BYTES;
  private static final int WRITER_PREFIX_BYTES = 1 + Integer.BYTES;

  static final KeyRange ALL_DATA = KeyRange.prefix(new byte[] {DATA});
  static final KeyRange ALL_DEDUPE = KeyRange.prefix(new byte[] {DEDUPE});

  /** The bytes of an engine key that {@link #describe} needs. */
  public static final int DESCRIBED_BYTES_MAX = EXPIRY_PREFIX_BYTES + DifferingKey.BYTES_MAX;

  private EngineKeys() {}

  public static byte[] data(byte[] userKey) {
    return prefixed(DATA, userKey);
  }

  /**
   * An idempotency key after the big-endian hash of its partition. So the records of a range of
   * hashes are a range of engine keys, and two shards that merge may both have used the same
   * idempotency key.
   */
  static byte[] dedupe(int partition, byte[] idempotencyKey) {
    return ByteBuffer.allocate(1 + Integer.BYTES + idempotencyKey.length)
        .put(DEDUPE)
        .putInt(partition)
        .put(idempotencyKey)
        .array();
  }

  /**
   * A row of the expiry index: a user's key after the big-endian stamp at which it may have
   * expired.
   */
  static byte[] expiry(long deadlineMillis, byte[] userKey) {
    return ByteBuffer.allocate(EXPIRY_PREFIX_BYTES + userKey.length)
        .put(EXPIRY)
        .putLong(deadlineMillis)
        .put(userKey)
        .array();
  }

  /** The rows of the expiry index up to a stamp. */
  static KeyRange expiryUpTo(long stampMillis) {
    return new KeyRange(new byte[] {EXPIRY}, expiry(stampMillis + 1, new byte[0]));
  }

  static final KeyRange ALL_EXPIRY = KeyRange.prefix(new byte[] {EXPIRY});

  static long deadlineOfExpiry(byte[] expiryKey) {
    return ByteBuffer.wrap(expiryKey).getLong(1);
  }

  static byte[] userKeyOfExpiry(byte[] expiryKey) {
    return Arrays.copyOfRange(expiryKey, EXPIRY_PREFIX_BYTES, expiryKey.length);
  }

  /**
   * A row of the change index: the hash of the changed key after the version of the change, both
   * big-endian. Two shards that merge may have had the same version.
   */
  static byte[] change(long version, long hash) {
    return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
        .put(CHANGE)
        .putLong(version)
        .putInt((int) hash)
        .array();
  }

  /** The rows of the change index after a version. */
  static KeyRange changesAfter(long version) {
    return new KeyRange(change(version + 1, 0), ALL_CHANGES.end());
  }

  static final KeyRange ALL_CHANGES = KeyRange.prefix(new byte[] {CHANGE});

  static long versionOfChange(byte[] changeKey) {
    return ByteBuffer.wrap(changeKey).getLong(1);
  }

  static int hashOfChange(byte[] changeKey) {
    return ByteBuffer.wrap(changeKey).getInt(1 + Long.BYTES);
  }

  /**
   * Whether an engine key belongs to a range's partitions, or to none, as the counters do. Keys
   * that a shard has split off don't, and its snapshots leave them out.
   */
  public static boolean belongsTo(HashRange range, byte[] engineKey) {
    return switch (engineKey[0]) {
      case DATA -> range.contains(PartitionKey.hash(userKeyOf(engineKey)));
      case DEDUPE, WRITER -> range.contains(ByteBuffer.wrap(engineKey).getInt(1));
      case EXPIRY -> range.contains(PartitionKey.hash(userKeyOfExpiry(engineKey)));
      case CHANGE -> range.contains(hashOfChange(engineKey));
      default -> true;
    };
  }

  /**
   * Whether an engine key holds a user's value in a range's partitions, or says when it expires or
   * was changed.
   */
  public static boolean isValueOf(HashRange range, byte[] engineKey) {
    return switch (engineKey[0]) {
      case DATA, EXPIRY, CHANGE -> belongsTo(range, engineKey);
      default -> false;
    };
  }

  /**
   * Whether an engine key is ever looked up by itself; rows of an index and writers are found by
   * scans.
   */
  public static boolean isReadByKey(byte[] engineKey) {
    return engineKey[0] != EXPIRY && engineKey[0] != CHANGE && engineKey[0] != WRITER;
  }

  /** Names the row of an engine key for people. */
  public static DifferingKey describe(byte[] engineKey) {
    return switch (engineKey[0]) {
      case DATA -> DifferingKey.of("value", userKeyOf(engineKey));
      case DEDUPE -> DifferingKey.of("idempotency-key", idempotencyKeyOf(engineKey));
      case EXPIRY -> DifferingKey.of("expiry", userKeyOfExpiry(engineKey));
      case CHANGE -> DifferingKey.of("change", Long.toString(versionOfChange(engineKey)));
      case WRITER ->
          DifferingKey.of(
              "writer", HexFormat.of().formatHex(engineKey, WRITER_PREFIX_BYTES, engineKey.length));
      default -> DifferingKey.of("state", HexFormat.of().formatHex(engineKey));
    };
  }

  /** The idempotency key of an engine key of the dedupe space. */
  static byte[] idempotencyKeyOf(byte[] dedupeKey) {
    return Arrays.copyOfRange(dedupeKey, 1 + Integer.BYTES, dedupeKey.length);
  }

  /** The engine keys of all idempotency keys of a range of hashes. */
  static KeyRange dedupe(HashRange range) {
    byte[] end = range.to() == HashRange.END ? ALL_DEDUPE.end() : beginningWith(range.to());
    return new KeyRange(beginningWith(range.from()), end);
  }

  /** A writer's id after the first hash of the shard that keeps its record, all big-endian. */
  static byte[] writer(long firstHash, WriterId writer) {
    return ByteBuffer.allocate(WRITER_PREFIX_BYTES + 2 * Long.BYTES)
        .put(WRITER)
        .putInt((int) firstHash)
        .putLong(writer.high())
        .putLong(writer.low())
        .array();
  }

  /** The engine keys of all writers of the shard that begins at a hash. */
  static KeyRange writers(long firstHash) {
    return KeyRange.prefix(
        ByteBuffer.allocate(WRITER_PREFIX_BYTES).put(WRITER).putInt((int) firstHash).array());
  }

  static WriterId writerOf(byte[] writerKey) {
    ByteBuffer in = ByteBuffer.wrap(writerKey).position(WRITER_PREFIX_BYTES);
    return new WriterId(in.getLong(), in.getLong());
  }

  /** The user's key of an engine key of the data space. */
  static byte[] userKeyOf(byte[] dataKey) {
    return Arrays.copyOfRange(dataKey, 1, dataKey.length);
  }

  /** A range of user keys as a range of engine keys. */
  public static KeyRange data(KeyRange userKeys) {
    byte[] end = userKeys.openEnded() ? ALL_DATA.end() : data(userKeys.end());
    return new KeyRange(data(userKeys.start()), end);
  }

  private static byte[] beginningWith(long hash) {
    return dedupe((int) hash, new byte[0]);
  }

  private static byte[] prefixed(byte space, byte[] key) {
    byte[] prefixed = new byte[key.length + 1];
    prefixed[0] = space;
    System.arraycopy(key, 0, prefixed, 1, key.length);
    return prefixed;
  }
}
