package dev.kvorum.kvnode.tracing;

import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Queues traced requests, and sends their spans in batches. Spans that don't fit, or that the
 * collector doesn't take, are dropped and counted. Thread-safe.
 */
public final class SpanExport implements AutoCloseable {

  /** Waiting and under way; about 1 MB. */
  static final int SPANS_MAX = 4096;

  private static final System.Logger LOG = System.getLogger(SpanExport.class.getName());
  private static final int BATCH_SPANS = 512;
  private static final long GATHER_NANOS = Duration.ofMillis(200).toNanos();
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

  /**
   * @param node its name, which each span has
   * @param cluster its id, which tells nodes of the same name apart; empty while the node has none
   * @param timeout of one batch
   */
  public record Collector(
      URI endpoint, String node, Supplier<Optional<String>> cluster, Duration timeout) {
    public Collector(URI endpoint, String node, Supplier<Optional<String>> cluster) {
      this(endpoint, node, cluster, Duration.ofSeconds(5));
    }
  }

  private final Collector collector;
  private final SpanSampler sampler;
  private final LongConsumer dropped;
  private final BlockingQueue<TracedRequest> queue = new LinkedBlockingQueue<>();
  private final Semaphore room = new Semaphore(SPANS_MAX);
  private final Thread thread =
      Thread.ofPlatform().name("kvorum-spans").daemon().unstarted(this::run);
  private volatile boolean isClosed;
  private boolean isFailing;

  private SpanExport(Collector collector, SpanSampler sampler, LongConsumer dropped) {
    this.collector = collector;
    this.sampler = sampler;
    this.dropped = dropped;
  }

  /**
   * @param dropped gets each number of spans that are lost
   */
  public static SpanExport start(Collector collector, SpanSampler sampler, LongConsumer dropped) {
    var export = new SpanExport(collector, sampler, dropped);
    export.thread.start();
    return export;
  }

  public SpanSampler sampler() {
    return sampler;
  }

  /** Never waits. */
  public void offer(TracedRequest request) {
    if (room.tryAcquire(request.spans())) {
      queue.add(request);
    } else {
      dropped.accept(request.spans());
    }
  }

  /** Gives the collector a second for the spans that wait. */
  @Override
  public void close() {
    isClosed = true;
    try {
      thread.join(CLOSE_WAIT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    thread.interrupt();
  }

  private void run() {
    try (var sender = new OtlpSender(collector)) {
      while (!isClosed || !queue.isEmpty()) {
        List<TracedRequest> batch = gather();
        if (!batch.isEmpty()) {
          ended(batch, sender.send(batch));
        }
      }
    } catch (InterruptedException e) {
      // The node stops.
    } catch (RuntimeException | LinkageError e) {
      // An uncaught exception would end the node. The queue fills, and then counts all as dropped.
      LOG.log(Level.ERROR, "no more spans are sent", e);
    }
  }

  private List<TracedRequest> gather() throws InterruptedException {
    List<TracedRequest> batch = new ArrayList<>();
    long until = System.nanoTime() + GATHER_NANOS;
    for (int spans = 0; spans < BATCH_SPANS; spans += batch.getLast().spans()) {
      TracedRequest next = queue.poll(until - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (next == null) {
        break;
      }
      batch.add(next);
    }
    return batch;
  }

  /** Logs only changes, as a dead collector fails five times a second. */
  private void ended(List<TracedRequest> batch, Optional<String> failure) {
    int spans = batch.stream().mapToInt(TracedRequest::spans).sum();
    room.release(spans);
    if (failure.isPresent()) {
      dropped.accept(spans);
    }
    if (failure.isPresent() && !isFailing) {
      LOG.log(
          Level.WARNING,
          "spans are dropped until %s takes them: %s"
              .formatted(collector.endpoint(), failure.get()));
    } else if (failure.isEmpty() && isFailing) {
      LOG.log(Level.INFO, collector.endpoint() + " takes spans again");
    }
    isFailing = failure.isPresent();
  }
}
