package dev.kvorum.kvnode.shard.hosting;

/** Which replicas a node opens. */
public enum HostingScope {
  /** Those that the map places on it. It deletes the others. */
  MAP,

  /**
   * For a salvage: all that may have keys. The map of a disk may be older than its logs, or may
   * have dropped a replica whose keys no other disk has.
   */
  DISK
}
