package dev.kvorum.kvnode.heap;

import java.util.Locale;

/**
 * The uses of the {@link HeapBudget}, in percent of it. A share always gets its guaranteed part. Up
 * to its limit it borrows from the part that is guaranteed to none.
 */
public enum HeapShare {
  /** What each replica takes even if it is empty. It needs no guarantee: it is never refused. */
  REPLICAS(0, 18),
  /** Keys and values of keyspaces with the engine {@code memory}. */
  MEMORY_ENGINE(5, 42),
  /** Outcomes of writes with an idempotency key. */
  IDEMPOTENCY(3, 33),
  /** Entries of the log. */
  LOG_ENTRIES(10, 33),
  /** Row caches and write buffers of the engines, and old values that open views keep. */
  ENGINE_BUFFERS(10, 33),
  /** Messages that wait to be sent to other nodes. */
  PEER_MESSAGES(2, 30),
  /** Buffers and threads of the clients' connections. */
  CONNECTIONS(6, 45),
  /** Watches, their readers, and changes that are not sent yet. */
  WATCHES(3, 30),
  /** Bodies, values and pages of requests in flight. */
  REQUESTS(14, 50),

  /** The keys that leaderless replicas have stored lately, for those that were away. */
  JOURNALS(0, 4);

  final int guaranteedPercent;
  final int limitPercent;

  HeapShare(int guaranteedPercent, int limitPercent) {
    this.guaranteedPercent = guaranteedPercent;
    this.limitPercent = limitPercent;
  }

  /** What it leaves of the common part: idle clients would otherwise hold all of that for hours. */
  int floorPercent() {
    return this == CONNECTIONS || this == WATCHES ? 4 : 0;
  }

  /** The name in metrics and messages. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
