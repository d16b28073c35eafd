package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;

/**
 * The keys of a keyspace at one moment, with each transaction whole or not at all. That moment lies
 * within its first scan. One thread at a time uses it.
 */
public interface Snapshot extends AutoCloseable {
  /** The consistency of the request doesn't count. */
  ScanResult scan(ScanRequest request, long deadlineNanos);

  @Override
  default void close() {}
}
