package dev.kvorum.kvnode.shard.route;

import java.util.Optional;
import java.util.function.Supplier;

/** Limits how many threads read engines at once. */
public interface ReadLimit {

  /** One limit for all engines of this process. */
  ReadLimit OF_PROCESS = EngineReads.OF_PROCESS;

  /** Reads as soon as the limit allows it; empty if it doesn't within the timeout. */
  <T> Optional<T> read(Supplier<T> read, long timeoutNanos);

  /** How many reads can compute at once. */
  int processors();
}
