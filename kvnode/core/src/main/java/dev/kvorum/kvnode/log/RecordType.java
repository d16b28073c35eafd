package dev.kvorum.kvnode.log;

import java.util.Optional;

/** The type of a log record. The code is part of the format: never renumber. */
enum RecordType {
  /**
   * Begins a batch and has the offset up to which this segment was forced before (safety rule 9).
   */
  MARK(1),
  /** The new begin of a replica's log: see {@link LogBase}. */
  BASE(2),
  /** A replica's term and vote. */
  HARD_STATE(3),
  /** Entries of a replica. They are the end of its log and replace later ones. */
  ENTRIES(4),
  /**
   * Entries that were copied forward from an older segment. They don't replace the entries after
   * them (safety rule 10).
   */
  COPIED_ENTRIES(5),
  /** Replicas whose logs were deleted for good. */
  TOMBSTONES(6),
  /** A {@link RangeTombstone}. It replaces the one before it. */
  RANGE_TOMBSTONE(7);

  /** The version that is written. Versions from {@link #VERSION_OLDEST} on can be read. */
  static final int VERSION = 2;

  /** The first version in which a base has the epoch of its membership. */
  static final int VERSION_WITH_EPOCHS = 2;

  static final int VERSION_OLDEST = 1;

  private static final RecordType[] BY_CODE = values();

  private final byte code;

  RecordType(int code) {
    this.code = (byte) code;
  }

  byte code() {
    return code;
  }

  static Optional<RecordType> of(int code) {
    return code >= 1 && code <= BY_CODE.length ? Optional.of(BY_CODE[code - 1]) : Optional.empty();
  }
}
