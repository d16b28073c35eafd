package dev.kvorum.kvnode.shard.machine.format;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.DifferingKey;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/** The layout of the keys in a replica's engine, each of which begins with its {@link RowKind}. */
public final class EngineKeys {

  /** The counters of the state machine. */
  public static final byte[] COUNTERS = {0};

  /** Meta's complete state. */
  public static final byte[] CLUSTER = {0};

  /** The {@code ShardState}. */
  public static final byte[] SHARD = {0, 1};

  /** The {@code RegisterState}. */
  public static final byte[] REGISTERS = {0, 2};

  /** The progress of the {@code ExpiryIndexMigration}. */
  public static final byte[] EXPIRY_MIGRATION = {0, 3};

  /** The {@code StoredJournal}. */
  public static final byte[] JOURNAL = {0, 4};

  /** The {@code FillPosition} of a shard that takes over the keys of a survivor. */
  public static final byte[] FILL = {0, 5};

  /** The progress of the rounds in a shard of a standby. */
  public static final byte[] ROUNDS = {0, 6};

  public static final int EXPIRY_PREFIX_BYTES = 1 + Long.BYTES;
  private static final int ATTEMPT_KEY_BYTES = 1 + 4 * Integer.BYTES + 2 * Long.BYTES;
  static final int WRITER_PREFIX_BYTES = 1 + Integer.BYTES;

  public static final KeyRange ALL_DATA = RowKind.VALUE.keys();

  /** The bytes of an engine key that {@link RowKind#describe} needs. */
  public static final int DESCRIBED_BYTES_MAX = EXPIRY_PREFIX_BYTES + DifferingKey.BYTES_MAX;

  private EngineKeys() {}

  public static byte[] data(byte[] userKey) {
    byte[] key = new byte[userKey.length + 1];
    key[0] = RowKind.VALUE.firstByte;
    System.arraycopy(userKey, 0, key, 1, userKey.length);
    return key;
  }

  /**
   * An idempotency key after the big-endian hash of its partition. So the records of a range of
   * hashes are a range of engine keys, and two shards that merge may both have used the same
   * idempotency key.
   */
  public static byte[] dedupe(int partition, byte[] idempotencyKey) {
    return ByteBuffer.allocate(1 + Integer.BYTES + idempotencyKey.length)
        .put(RowKind.IDEMPOTENCY_KEY.firstByte)
        .putInt(partition)
        .put(idempotencyKey)
        .array();
  }

  /**
   * A row of the expiry index: a user's key after the big-endian stamp at which it may have
   * expired.
   */
  public static byte[] expiry(long deadlineMillis, byte[] userKey) {
    return ByteBuffer.allocate(EXPIRY_PREFIX_BYTES + userKey.length)
        .put(RowKind.EXPIRY.firstByte)
        .putLong(deadlineMillis)
        .put(userKey)
        .array();
  }

  /** A user's key after the big-endian round that has staged it, laid out as {@link #expiry}. */
  public static byte[] staged(long round, byte[] userKey) {
    byte[] key = expiry(round, userKey);
    key[0] = RowKind.STAGED.firstByte;
    return key;
  }

  /** The rows of the expiry index up to a stamp. */
  public static KeyRange expiryUpTo(long stampMillis) {
    return new KeyRange(ALL_EXPIRY.start(), expiry(stampMillis + 1, new byte[0]));
  }

  public static final KeyRange ALL_EXPIRY = RowKind.EXPIRY.keys();

  public static long deadlineOfExpiry(byte[] expiryKey) {
    return ByteBuffer.wrap(expiryKey).getLong(1);
  }

  public static byte[] userKeyOfExpiry(byte[] expiryKey) {
    return Arrays.copyOfRange(expiryKey, EXPIRY_PREFIX_BYTES, expiryKey.length);
  }

  /**
   * A row of the change index: the hash of the changed key after the version of the change, both
   * big-endian. Two shards that merge may have had the same version.
   */
  public static byte[] change(long version, long hash) {
    return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
        .put(RowKind.CHANGE.firstByte)
        .putLong(version)
        .putInt((int) hash)
        .array();
  }

  /** The value of the put in a row of the change index. */
  public static byte[] changedValue(long version, long hash) {
    byte[] key = change(version, hash);
    key[0] = RowKind.CHANGED_VALUE.firstByte;
    return key;
  }

  /** The rows of the change index after a version. */
  public static KeyRange changesAfter(long version) {
    return new KeyRange(change(version + 1, 0), ALL_CHANGES.end());
  }

  public static final KeyRange ALL_CHANGES = RowKind.CHANGE.keys();

  public static long versionOfChange(byte[] changeKey) {
    return ByteBuffer.wrap(changeKey).getLong(1);
  }

  public static int hashOfChange(byte[] changeKey) {
    return ByteBuffer.wrap(changeKey).getInt(1 + Long.BYTES);
  }

  /** The idempotency key of an engine key of the dedupe space. */
  public static byte[] idempotencyKeyOf(byte[] dedupeKey) {
    return Arrays.copyOfRange(dedupeKey, 1 + Integer.BYTES, dedupeKey.length);
  }

  /** The locks of an attempt after the big-endian hash of their partition. */
  public static byte[] locks(int hash, AttemptId attempt) {
    return AttemptCodec.attempt(
            attempt, new WireBuffer(ATTEMPT_KEY_BYTES).raw(RowKind.LOCKS.followedBy(hash)))
        .done();
  }

  /** The decision of an attempt after its big-endian home hash. */
  public static byte[] decision(AttemptId attempt) {
    return AttemptCodec.attempt(
            attempt,
            new WireBuffer(ATTEMPT_KEY_BYTES).raw(RowKind.DECISION.followedBy(attempt.homeHash())))
        .done();
  }

  /** A node's id after the big-endian first hash of the shard that keeps its fence. */
  public static byte[] fence(long firstHash, long node) {
    return new WireBuffer().raw(RowKind.FENCE.followedBy(firstHash)).u64(node).done();
  }

  public static long nodeOfFence(byte[] fenceKey) {
    return WireBuffer.in(fenceKey).getLong(1 + Integer.BYTES);
  }

  /** The {@code TimeState} of the shard that begins at a hash. */
  public static byte[] time(long firstHash) {
    return RowKind.TIME.followedBy(firstHash);
  }

  public static void forEach(Engine engine, KeyRange range, Consumer<KeyValue> action) {
    try (View view = engine.view();
        Cursor rows = view.scan(range, Direction.FORWARD)) {
      rows.forEachRemaining(action);
    }
  }

  /** A writer's id after the first hash of the shard that keeps its record, all big-endian. */
  public static byte[] writer(long firstHash, WriterId writer) {
    return ByteBuffer.allocate(WRITER_PREFIX_BYTES + 2 * Long.BYTES)
        .put(RowKind.WRITER.firstByte)
        .putInt((int) firstHash)
        .putLong(writer.high())
        .putLong(writer.low())
        .array();
  }

  /** The key of a writer's record or of a fence, for the shard that begins at another hash. */
  public static byte[] withFirstHash(byte[] key, long firstHash) {
    return ByteBuffer.wrap(key.clone()).putInt(1, (int) firstHash).array();
  }

  public static WriterId writerOf(byte[] writerKey) {
    ByteBuffer in = ByteBuffer.wrap(writerKey).position(WRITER_PREFIX_BYTES);
    return new WriterId(in.getLong(), in.getLong());
  }

  /** The user's key of an engine key of the data space. */
  public static byte[] userKeyOf(byte[] dataKey) {
    return Arrays.copyOfRange(dataKey, 1, dataKey.length);
  }

  /** A range of user keys as a range of engine keys. */
  public static KeyRange data(KeyRange userKeys) {
    byte[] end = userKeys.openEnded() ? ALL_DATA.end() : data(userKeys.end());
    return new KeyRange(data(userKeys.start()), end);
  }
}
