package dev.kvorum.kvnode.log;

/** How much room the disk has. Each state includes the restrictions of those before it. */
public enum DiskSpace {
  OK,
  /** Writes are refused with 507; reads, deletes and compaction go on. */
  LOW,
  /** The reserve is released. Followers take only the entries that their group waits for. */
  FULL,
  /** The reserve is used up. Shards other than meta take no entries. */
  EXHAUSTED;

  public boolean isFull() {
    return this == FULL || this == EXHAUSTED;
  }
}
