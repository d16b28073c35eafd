package dev.kvorum.kvnode.heap;

import dev.kvorum.kvnode.access.Tenant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** Divides the heap of one node among the {@link HeapShare}s. Thread-safe. */
public final class HeapBudget {
  /** What a replica takes even if it is empty. */
  public static final long REPLICA_BYTES = 40 << 10;

  /** What a node takes without replicas and clients. */
  private static final long BASE_BYTES = 12 << 20;

  /** The rest is for the garbage collector. */
  private static final int USABLE_PERCENT = 75;

  /** These shares give back by themselves what they borrow. */
  private static final List<HeapShare> IN_FLIGHT =
      List.of(
          HeapShare.LOG_ENTRIES,
          HeapShare.ENGINE_BUFFERS,
          HeapShare.PEER_MESSAGES,
          HeapShare.REQUESTS);

  /**
   * With it the largest batch fits on the smallest node, unless other shares have borrowed much.
   */
  private static final int REQUEST_OVERDRAFT_BYTES = 10 << 20;

  private final long bytes;
  private final Semaphore requestOverdraft = new Semaphore(REQUEST_OVERDRAFT_BYTES);
  private final Map<HeapShare, HeapAccount> accounts = new EnumMap<>(HeapShare.class);
  private final Set<TenantLedger> ledgers = ConcurrentHashMap.newKeySet();

  /**
   * @param bytes for all shares together
   */
  public HeapBudget(long bytes) {
    this.bytes = bytes;
    var pool = new AtomicLong(bytes);
    for (HeapShare share : HeapShare.values()) {
      long guaranteed = bytes * share.guaranteedPercent / 100;
      pool.addAndGet(-guaranteed);
      long floor = bytes * share.floorPercent() / 100;
      accounts.put(
          share, new HeapAccount(guaranteed, bytes * share.limitPercent / 100, floor, pool));
    }
  }

  /** A new budget for the heap of this JVM. */
  public static HeapBudget ofThisJvm() {
    return ofHeap(Runtime.getRuntime().maxMemory());
  }

  public static HeapBudget ofHeap(long heapBytes) {
    return new HeapBudget(Math.max(heapBytes / 4, heapBytes - BASE_BYTES) * USABLE_PERCENT / 100);
  }

  /** For all shares together. */
  public long bytes() {
    return bytes;
  }

  /** What a share could reserve once the work in flight has ended. */
  public long freeBytesAtRest(HeapShare share) {
    long returned = 0;
    for (HeapShare other : IN_FLIGHT) {
      returned += account(other).borrowedBytes();
    }
    return account(share).freeBytesWith(returned);
  }

  /** A permit for each byte by which the requests of clients may exceed their share. */
  public Semaphore requestOverdraft() {
    return requestOverdraft;
  }

  /**
   * A new ledger that {@link #holdings} shows.
   *
   * @param name ends with {@code -bytes} if the amounts are bytes; ledgers of one name are added up
   */
  public TenantLedger ledger(String name) {
    return new TenantLedger(name, ledgers);
  }

  /** What each tenant holds now, by the name of the pool. */
  public Map<Tenant, Map<String, Long>> holdings() {
    Map<Tenant, Map<String, Long>> holdings = new HashMap<>();
    ledgers.forEach(ledger -> ledger.addTo(holdings));
    return holdings;
  }

  public HeapAccount account(HeapShare share) {
    return Objects.requireNonNull(accounts.get(share));
  }
}
