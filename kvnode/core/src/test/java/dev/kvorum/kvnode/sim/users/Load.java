package dev.kvorum.kvnode.sim.users;

import dev.kvorum.kvnode.heap.HeapShare;
import java.util.Optional;

/** A kind of request, and the conditions under which many of them reach a limit of a node. */
enum Load {
  /** Puts fill the queue of a shard. */
  PUTS(120, 100),
  /** Groups of puts fill the queue of a shard, as the lines of batches do. */
  GROUPS(80, 100),
  /** Gets hold nothing that a simulated node limits, so only the light user sends them. */
  GETS(0, 0),
  /** Large puts exceed the bytes that a node may have under way. */
  LARGE_PUTS(20, 20),
  /** Writes with an idempotency key use up the room for the records of retries. */
  RECORDED_WRITES(50, 0, HeapShare.IDEMPOTENCY),
  /** Transactions across shards use up the memory of their coordinator. */
  TRANSACTIONS(60, 20, HeapShare.REQUESTS),
  /** Scans of wide rows use up the memory for pages. */
  SCANS(40, 0, HeapShare.REQUESTS),
  /** Snapshots stay open, and use up the places of their keyspace. */
  SNAPSHOTS(12, 0),
  /** Watches stay open, and use up their memory. */
  WATCHES(50, 0, HeapShare.WATCHES);

  /** How many requests the heavy user has under way. */
  final int requests;

  /** The simulation has no processor time, so slow logs are what makes requests pile up. */
  final int logMillis;

  /** The share of the heap that has little room during a flood. */
  final Optional<HeapShare> scarce;

  Load(int requests, int logMillis) {
    this.requests = requests;
    this.logMillis = logMillis;
    scarce = Optional.empty();
  }

  Load(int requests, int logMillis, HeapShare scarce) {
    this.requests = requests;
    this.logMillis = logMillis;
    this.scarce = Optional.of(scarce);
  }

  boolean needsRaft() {
    return switch (this) {
      case RECORDED_WRITES, TRANSACTIONS, SNAPSHOTS, WATCHES -> true;
      case PUTS, GROUPS, GETS, LARGE_PUTS, SCANS -> false;
    };
  }
}
