package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.DifferingKey;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.meta.PartitionKey;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;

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

  /** The {@link FillPosition} of a shard that takes over the keys of a survivor. */
  static final byte[] FILL = {0, 5};

  private static final byte DATA = 1;
  private static final byte DEDUPE = 2;
  private static final byte EXPIRY = 3;
  private static final byte CHANGE = 4;
  private static final byte WRITER = 5;
  private static final byte LOCKS = 6;
  private static final byte DECISION = 7;
  private static final byte FENCE = 8;
  private static final byte CHANGED_VALUE = 9;
  private static final byte TIME = 10;
  static final int EXPIRY_PREFIX_BYTES = 1 + Long.BYTES;
  private static final int ATTEMPT_KEY_BYTES = 1 + 4 * Integer.BYTES + 2 * Long.BYTES;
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

  /** The value of the put in a row of the change index. */
  static byte[] changedValue(long version, long hash) {
    byte[] key = change(version, hash);
    key[0] = CHANGED_VALUE;
    return key;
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
      case DEDUPE, WRITER, LOCKS, DECISION, FENCE, TIME ->
          range.contains(ByteBuffer.wrap(engineKey).getInt(1));
      case EXPIRY -> range.contains(PartitionKey.hash(userKeyOfExpiry(engineKey)));
      case CHANGE, CHANGED_VALUE -> range.contains(hashOfChange(engineKey));
      default -> true;
    };
  }

  /**
   * Whether an engine key holds a user's value in a range's partitions, or says when it expires or
   * was changed.
   */
  public static boolean isValueOf(HashRange range, byte[] engineKey) {
    return switch (engineKey[0]) {
      case DATA, EXPIRY, CHANGE, CHANGED_VALUE -> belongsTo(range, engineKey);
      default -> false;
    };
  }

  /** Whether an engine key is ever looked up outside a view, where a cache helps. */
  public static boolean isReadByKey(byte[] engineKey) {
    return switch (engineKey[0]) {
      case EXPIRY, CHANGE, CHANGED_VALUE, WRITER, LOCKS, DECISION, FENCE, TIME -> false;
      default -> true;
    };
  }

  /** Names the row of an engine key for people. */
  public static DifferingKey describe(byte[] engineKey) {
    return switch (engineKey[0]) {
      case DATA -> DifferingKey.of("value", userKeyOf(engineKey));
      case DEDUPE -> DifferingKey.of("idempotency-key", idempotencyKeyOf(engineKey));
      case EXPIRY -> DifferingKey.of("expiry", userKeyOfExpiry(engineKey));
      case CHANGE, CHANGED_VALUE ->
          DifferingKey.of("change", Long.toString(versionOfChange(engineKey)));
      case WRITER ->
          DifferingKey.of(
              "writer", HexFormat.of().formatHex(engineKey, WRITER_PREFIX_BYTES, engineKey.length));
      case LOCKS, DECISION, FENCE ->
          DifferingKey.of("transaction", HexFormat.of().formatHex(engineKey));
      default -> DifferingKey.of("state", HexFormat.of().formatHex(engineKey));
    };
  }

  /** The idempotency key of an engine key of the dedupe space. */
  static byte[] idempotencyKeyOf(byte[] dedupeKey) {
    return Arrays.copyOfRange(dedupeKey, 1 + Integer.BYTES, dedupeKey.length);
  }

  /** The engine keys of all idempotency keys of a range of hashes. */
  static KeyRange dedupe(HashRange range) {
    return byHash(DEDUPE, range);
  }

  /** The locks of an attempt after the big-endian hash of their partition. */
  static byte[] locks(int hash, AttemptId attempt) {
    return StepCodec.attempt(
            attempt, new WireBuffer(ATTEMPT_KEY_BYTES).raw(beginningWith(LOCKS, hash)))
        .done();
  }

  static KeyRange locks(HashRange range) {
    return byHash(LOCKS, range);
  }

  /** The decision of an attempt after its big-endian home hash. */
  static byte[] decision(AttemptId attempt) {
    return StepCodec.attempt(
            attempt,
            new WireBuffer(ATTEMPT_KEY_BYTES).raw(beginningWith(DECISION, attempt.homeHash())))
        .done();
  }

  static KeyRange decisions(HashRange range) {
    return byHash(DECISION, range);
  }

  /** A node's id after the big-endian first hash of the shard that keeps its fence. */
  static byte[] fence(long firstHash, long node) {
    return new WireBuffer().raw(beginningWith(FENCE, firstHash)).u64(node).done();
  }

  static KeyRange fences(long firstHash) {
    return KeyRange.prefix(beginningWith(FENCE, firstHash));
  }

  static long nodeOfFence(byte[] fenceKey) {
    return WireBuffer.in(fenceKey).getLong(1 + Integer.BYTES);
  }

  /** The {@link TimeState} of the shard that begins at a hash. */
  static byte[] time(long firstHash) {
    return beginningWith(TIME, firstHash);
  }

  static void forEach(Engine engine, KeyRange range, Consumer<KeyValue> action) {
    try (View view = engine.view();
        Cursor rows = view.scan(range, Direction.FORWARD)) {
      rows.forEachRemaining(action);
    }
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

  /** The key of a writer's record or of a fence, for the shard that begins at another hash. */
  static byte[] withFirstHash(byte[] key, long firstHash) {
    return ByteBuffer.wrap(key.clone()).putInt(1, (int) firstHash).array();
  }

  /** The engine keys of all writers of the shard that begins at a hash. */
  static KeyRange writers(long firstHash) {
    return KeyRange.prefix(beginningWith(WRITER, firstHash));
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

  private static KeyRange byHash(byte space, HashRange range) {
    return new KeyRange(
        beginningWith(space, range.from()),
        range.to() == HashRange.END
            ? new byte[] {(byte) (space + 1)}
            : beginningWith(space, range.to()));
  }

  private static byte[] beginningWith(byte space, long hash) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(space).putInt((int) hash).array();
  }

  private static byte[] prefixed(byte space, byte[] key) {
    byte[] prefixed = new byte[key.length + 1];
    prefixed[0] = space;
    System.arraycopy(key, 0, prefixed, 1, key.length);
    return prefixed;
  }
}
