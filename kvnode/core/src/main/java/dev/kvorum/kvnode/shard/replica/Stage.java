package dev.kvorum.kvnode.shard.replica;

import java.util.Locale;

/**
 * A part of the time of a traced request; {@code docs/reference/logs.md} explains each kind.
 *
 * @param startNanos by the clock of the node that holds this value
 * @param remoteNanos the part of a forward that the other node's stages cover; 0 for other kinds
 * @param detail pairs such as {@code node=1 result=silent}, never with a key or a value
 */
public record Stage(Kind kind, long startNanos, long endNanos, long remoteNanos, String detail) {

  /** Replies between nodes have the ordinal, so new kinds come last. */
  public enum Kind {
    ROUTE,
    ATTEMPT,
    FORWARD,
    QUEUE,
    LOG,
    QUORUM,
    PEER,
    APPLY,
    READ_INDEX,
    ENGINE,
    ROUND,
    PREPARE,
    LOCK;

    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public Stage(Kind kind, long startNanos, long endNanos, String detail) {
    this(kind, startNanos, endNanos, 0, detail);
  }

  /** Its duration without that of another node. */
  public long nanos() {
    return endNanos - startNanos - remoteNanos;
  }

  public Stage shifted(long byNanos) {
    return new Stage(kind, startNanos + byNanos, endNanos + byNanos, remoteNanos, detail);
  }
}
