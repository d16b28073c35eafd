package dev.kvorum.kvnode.shard.machine.command;

import dev.kvorum.kvnode.raft.Invariant;

/**
 * A client's name for one write, 1 to 64 bytes: a repeated request with the same key is applied
 * once.
 */
public record IdempotencyKey(byte[] bytes) implements RequestId {

  public static final int BYTES_MAX = 64;

  public IdempotencyKey {
    Invariant.check(
        bytes.length >= 1 && bytes.length <= BYTES_MAX, "an idempotency key has 1 to 64 bytes");
  }
}
