package dev.kvorum.kvnode.shard.machine.format;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.DifferingKey;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The kinds of rows in a shard's engine, and what happens to each. The first byte of an engine key
 * gives its kind, and {@link EngineKeys} lays out the rest. Splits, merges, snapshots, recoveries
 * and comparisons list no kinds themselves, but follow this declaration.
 */
public enum RowKind {

  /** The {@code ShardState}, the {@link Counters}, and the progress of work on the whole shard. */
  STATE(0, Owner.EVERY_SHARD, Reshaping.WRITTEN_ANEW, Recovery.WRITTEN_ANEW, Shift.NONE),

  /** A user's key with its {@link StoredValue}. */
  VALUE(
      1,
      Owner.USER_KEY,
      Reshaping.IN_BACKGROUND,
      Recovery.WITH_NEW_VERSION,
      Shift.DEADLINE_IN_VALUE),

  IDEMPOTENCY_KEY(2, Owner.PARTITION, Reshaping.IN_ONE_BATCH, Recovery.COPIED, Shift.AGE_IS_KEPT),

  /** A row of the {@code ExpiryIndex}. */
  EXPIRY(3, Owner.EXPIRING_KEY, Reshaping.IN_BACKGROUND, Recovery.COPIED, Shift.DEADLINE_IN_KEY),

  /** A row of the {@code ChangeIndex}. A successor gets none, so no watch goes on across a loss. */
  CHANGE(4, Owner.CHANGED_KEY, Reshaping.IN_BACKGROUND, Recovery.LEFT_OUT, Shift.STAMP_OF_CHANGE),

  /** The latest request of a writer. */
  WRITER(5, Owner.FIRST_HASH, Reshaping.IN_ONE_BATCH, Recovery.COPIED, Shift.AGE_IS_KEPT),

  /** The keys that a transaction has locked in one partition. */
  LOCKS(6, Owner.PARTITION, Reshaping.IN_ONE_BATCH, Recovery.WITH_NEW_RESERVATIONS, Shift.NONE),

  /** Whether a transaction has committed. */
  DECISION(7, Owner.PARTITION, Reshaping.IN_ONE_BATCH, Recovery.COPIED, Shift.NONE),

  /** One of the {@code Fences} against late steps of transactions. */
  FENCE(8, Owner.FIRST_HASH, Reshaping.IN_ONE_BATCH, Recovery.COPIED, Shift.NONE),

  /** The value of a put that is too large for its {@link #CHANGE}. */
  CHANGED_VALUE(9, Owner.CHANGED_KEY, Reshaping.IN_BACKGROUND, Recovery.LEFT_OUT, Shift.NONE),

  /** The {@code TimeState}. */
  TIME(10, Owner.FIRST_HASH, Reshaping.IN_ONE_BATCH, Recovery.WRITTEN_ANEW, Shift.NONE),

  /**
   * A changed key that awaits the end of its round in a standby, which neither splits nor merges.
   */
  STAGED(11, Owner.EXPIRING_KEY, Reshaping.IN_BACKGROUND, Recovery.LEFT_OUT, Shift.NONE);

  /**
   * Which hash a row belongs to. A snapshot and a comparison have the rows of the shard's own
   * hashes. The others are left from a split, and are removed in the background.
   */
  public enum Owner {
    /** Every shard has such a row, under the same key. */
    EVERY_SHARD,
    /** The hash of the user's key that follows the kind. */
    USER_KEY,
    /** The hash of the user's key that follows a deadline, or the number of a round. */
    EXPIRING_KEY,
    /** The hash that follows a version. */
    CHANGED_KEY,
    /** The hash that follows the kind. */
    PARTITION,
    /** The row is about all of a shard's hashes, and the first of them follows the kind. */
    FIRST_HASH
  }

  /** How rows get to the child of a split, and to the receiver of a merge. */
  public enum Reshaping {
    /**
     * They are too many for a batch. Until they are copied, they are read from the other engine.
     */
    IN_BACKGROUND,
    /**
     * A {@code ShardTable} has them in memory. The child's first batch has the rows of its hashes,
     * and at a merge the table writes those of the donor.
     */
    IN_ONE_BATCH,
    /** {@code ChildOrigin} and {@code KeyValueMachine} write the rows that a shard needs. */
    WRITTEN_ANEW
  }

  /** What the successor of a lost shard gets from a survivor; see {@code SurvivorRows}. */
  public enum Recovery {
    COPIED,
    /** Only for a {@link StoredValue}. */
    WITH_NEW_VERSION,
    /** Only for {@code PartitionLocks}. */
    WITH_NEW_RESERVATIONS,
    WRITTEN_ANEW,
    LEFT_OUT
  }

  /** How a row changes when it comes into another time, as the rows of a merge's donor do. */
  public enum Shift {
    NONE,
    /** {@code ShiftedEngine} changes a key that is laid out as {@link EngineKeys#expiry}. */
    DEADLINE_IN_KEY,
    /** {@code ShiftedEngine} changes a {@link StoredValue}. */
    DEADLINE_IN_VALUE,
    /** {@code ShiftedEngine} changes a {@code ChangedRow}. */
    STAMP_OF_CHANGE,
    /** Its table moves the row's stamp, also at {@code ShardTable.timeJumped}. */
    AGE_IS_KEPT
  }

  private static final RowKind[] BY_FIRST_BYTE = new RowKind[1 << Byte.SIZE];

  static {
    Arrays.fill(BY_FIRST_BYTE, STATE);
    for (RowKind kind : values()) {
      BY_FIRST_BYTE[kind.firstByte] = kind;
    }
  }

  final byte firstByte;
  public final Owner owner;
  public final Reshaping reshaping;
  public final Recovery recovery;
  public final Shift shift;

  /**
   * @param firstByte rises from each kind to the next, as the pages of a recovery rely on it
   */
  RowKind(int firstByte, Owner owner, Reshaping reshaping, Recovery recovery, Shift shift) {
    this.firstByte = (byte) firstByte;
    this.owner = owner;
    this.reshaping = reshaping;
    this.recovery = recovery;
    this.shift = shift;
  }

  /** A key of no kind counts as {@link #STATE}, so that a comparison still finds a damaged one. */
  public static RowKind of(byte[] engineKey) {
    return engineKey.length == 0 ? STATE : BY_FIRST_BYTE[Byte.toUnsignedInt(engineKey[0])];
  }

  /** Whether a row belongs to a shard with this range. Those that it has split off don't. */
  public static boolean belongsTo(HashRange range, byte[] engineKey) {
    return switch (of(engineKey).owner) {
      case EVERY_SHARD -> true;
      case USER_KEY -> range.contains(PartitionKey.hash(EngineKeys.userKeyOf(engineKey)));
      case EXPIRING_KEY -> range.contains(PartitionKey.hash(EngineKeys.userKeyOfExpiry(engineKey)));
      case CHANGED_KEY -> range.contains(EngineKeys.hashOfChange(engineKey));
      case PARTITION, FIRST_HASH -> range.contains(ByteBuffer.wrap(engineKey).getInt(1));
    };
  }

  /** Whether a split or merge of this range copies a row in the background. */
  public static boolean isCopiedInBackground(HashRange range, byte[] engineKey) {
    return of(engineKey).reshaping == Reshaping.IN_BACKGROUND && belongsTo(range, engineKey);
  }

  /** Whether a row is often looked up by its key, so that a cache helps. */
  public static boolean isReadByKey(byte[] engineKey) {
    return switch (of(engineKey)) {
      case STATE, VALUE, IDEMPOTENCY_KEY -> true;
      case EXPIRY, CHANGE, WRITER, LOCKS, DECISION, FENCE, CHANGED_VALUE, TIME, STAGED -> false;
    };
  }

  /** Names a row in which a comparison has found replicas to differ. */
  public static DifferingKey describe(byte[] engineKey) {
    HexFormat hex = HexFormat.of();
    return switch (of(engineKey)) {
      case STATE, TIME -> DifferingKey.of("state", hex.formatHex(engineKey));
      case VALUE -> DifferingKey.of("value", EngineKeys.userKeyOf(engineKey));
      case IDEMPOTENCY_KEY ->
          DifferingKey.of("idempotency-key", EngineKeys.idempotencyKeyOf(engineKey));
      case EXPIRY -> DifferingKey.of("expiry", EngineKeys.userKeyOfExpiry(engineKey));
      case STAGED -> DifferingKey.of("staged", EngineKeys.userKeyOfExpiry(engineKey));
      case CHANGE, CHANGED_VALUE ->
          DifferingKey.of("change", Long.toString(EngineKeys.versionOfChange(engineKey)));
      case WRITER ->
          DifferingKey.of(
              "writer", hex.formatHex(engineKey, EngineKeys.WRITER_PREFIX_BYTES, engineKey.length));
      case LOCKS, DECISION, FENCE -> DifferingKey.of("transaction", hex.formatHex(engineKey));
    };
  }

  /** The engine keys of all rows of this kind. */
  KeyRange keys() {
    return KeyRange.prefix(new byte[] {firstByte});
  }

  /** The smallest range of engine keys that has a shard's rows. It may have other shards' too. */
  public KeyRange keysOf(HashRange shard) {
    return switch (owner) {
      case EVERY_SHARD, USER_KEY, EXPIRING_KEY, CHANGED_KEY -> keys();
      case FIRST_HASH -> KeyRange.prefix(followedBy(shard.from()));
      case PARTITION ->
          new KeyRange(
              followedBy(shard.from()),
              shard.to() == HashRange.END ? keys().end() : followedBy(shard.to()));
    };
  }

  /** The start of an engine key that has a hash after its kind. */
  byte[] followedBy(long hash) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(firstByte).putInt((int) hash).array();
  }
}
