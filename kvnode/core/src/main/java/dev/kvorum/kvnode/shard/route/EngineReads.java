package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.Places;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.heap.TenantLedger;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Limits how many reads of this process are inside an engine. A read that waits for the disk does
 * so in native code, in a page fault or in a system call, and holds the carrier of its virtual
 * thread.
 *
 * <p>{@link CarrierThreads} replaces the carriers that reads hold. Otherwise a slow disk holds all
 * of them, the node doesn't answer its health probes, and Kubernetes kills it although it is only
 * slow.
 */
final class EngineReads implements ReadLimit {

  /** A scan may hold several copies of the largest value before a share counts them. */
  private static final int HEAP_BYTES_PER_READ = 6 << 20;

  /** The rest of the node needs this much heap, so only the heap above it counts for reads. */
  private static final int BASE_HEAP_BYTES = 40 << 20;

  /** 64 are more than a disk can serve at once; each may cost a thread while it waits. */
  private static final int WAITING_MAX =
      Math.clamp((Runtime.getRuntime().maxMemory() - BASE_HEAP_BYTES) / HEAP_BYTES_PER_READ, 2, 64);

  private static final int RESERVE = 4;

  /**
   * A read may have spent its attempt on a read index, and a refusal here would end its request.
   */
  private static final long WAIT_NANOS_MIN = Duration.ofMillis(500).toNanos();

  /** One for the process, as the carriers are. */
  static final EngineReads OF_PROCESS = new EngineReads(CarrierThreads.OF_PROCESS);

  private final CarrierThreads carrierThreads;
  private final Places places;
  private final LongAdder ended = new LongAdder();

  private EngineReads(CarrierThreads carrierThreads) {
    this.carrierThreads = carrierThreads;
    places =
        new Places(
            carrierThreads.defaultCount(),
            new FairPool(
                TenantLedger.unlisted(), PoolSize.ofPlaces(WAITING_MAX, RESERVE), Clock.SYSTEM));
  }

  @Override
  public <T> Optional<T> read(Supplier<T> read, long timeoutNanos) {
    Optional<Places.Taken> place =
        places.reserve(() -> System.nanoTime() + Math.max(timeoutNanos, WAIT_NANOS_MIN));
    if (place.isEmpty()) {
      return Optional.empty();
    }
    try {
      carrierThreads.readBegan(this);
      return Optional.of(read.get());
    } finally {
      ended.increment();
      place.get().release();
    }
  }

  @Override
  public int processors() {
    return carrierThreads.defaultCount();
  }

  int active() {
    return places.used();
  }

  /** The number of reads that have ended. */
  long ended() {
    return ended.sum();
  }
}
