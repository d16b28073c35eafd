package dev.kvorum.kvnode.log;

/**
 * Whether a new base keeps the entries after it. This is decided when the base is written, and
 * stored with it: replay may not know which entry was at the base's position, because its segment
 * may be gone.
 */
enum EntriesAfterBase {
  /** The log had an entry with the base's index and term, so the entries after it stay. */
  KEPT(0),
  /** The log was shorter or had a different entry there, so it restarts at the base. */
  DROPPED(1);

  private final byte code;

  EntriesAfterBase(int code) {
    this.code = (byte) code;
  }

  byte code() {
    return code;
  }

  static EntriesAfterBase of(byte code) {
    return code == KEPT.code ? KEPT : DROPPED;
  }
}
