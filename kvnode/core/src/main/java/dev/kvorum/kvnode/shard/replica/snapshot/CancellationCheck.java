package dev.kvorum.kvnode.shard.replica.snapshot;

import java.io.IOException;

/**
 * Called before each block of a snapshot that is written or read; throws if the work is to end
 * there.
 */
@FunctionalInterface
public interface CancellationCheck {
  void throwIfCancelled() throws IOException;
}
