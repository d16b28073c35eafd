package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;

/**
 * Numbers the attempts of this node, and lets their homes forget those that are finished. Any
 * thread.
 */
final class Attempts {
  private static final long FORGET_NANOS = Duration.ofMillis(200).toNanos();
  private static final int FORGOTTEN_MAX = 2048;

  private record Finished(long keyspace, AttemptId id) {}

  private record Home(long keyspace, long shard) {}

  private final NodeContext node;
  private final Router router;
  private final Executor threads;
  private final long runId;
  private final AtomicLong lastNumber;

  /** By number, when each open attempt has begun. */
  private final Map<Long, Long> open = new ConcurrentSkipListMap<>();

  private final Queue<Finished> finished = new ConcurrentLinkedQueue<>();
  private long nextForgetNanos;

  Attempts(NodeContext node, Router router, Executor threads, long runId) {
    this.node = node;
    this.router = router;
    this.threads = threads;
    this.runId = runId;
    // Most likely above the numbers of earlier starts; otherwise a fence tells where to go on.
    lastNumber = new AtomicLong(TimeUnit.MILLISECONDS.toMicros(node.clock().wallMillis()));
    nextForgetNanos = node.clock().nanos();
  }

  AttemptId begin(int homeHash) {
    var id = new AttemptId(node.self(), runId, lastNumber.incrementAndGet(), homeHash);
    open.put(id.number(), node.clock().nanos());
    return id;
  }

  void end(AttemptId id) {
    open.remove(id.number());
  }

  void goOnAbove(long fence) {
    lastNumber.accumulateAndGet(fence, Math::max);
  }

  /** No shard has a committed lock of this attempt any more. */
  void forgetSoon(long keyspace, AttemptId id) {
    finished.add(new Finished(keyspace, id));
  }

  /** What fails here, recovery does later. On one thread. */
  void tick(long now) {
    if (now - nextForgetNanos < 0 || finished.isEmpty()) {
      return;
    }
    nextForgetNanos = now + FORGET_NANOS;
    long firstOpen = firstOpen(now);
    Map<Home, List<AttemptId>> byHome = new LinkedHashMap<>();
    for (Iterator<Finished> each = finished.iterator(); each.hasNext(); ) {
      Finished next = each.next();
      if (next.id().number() < firstOpen) {
        each.remove();
        node.map()
            .locate(next.keyspace(), next.id().homeHash())
            .map(shard -> new Home(next.keyspace(), shard.id()))
            .ifPresent(home -> byHome.computeIfAbsent(home, _ -> new ArrayList<>()).add(next.id()));
      }
    }
    byHome.forEach((home, ids) -> threads.execute(() -> forget(home, ids)));
  }

  /** A fence above an open attempt would abort it. Recovery aborts the old ones anyway. */
  private long firstOpen(long now) {
    return open.entrySet().stream()
        .filter(attempt -> now - attempt.getValue() < TransactionRecovery.LOCK_NANOS)
        .mapToLong(Map.Entry::getKey)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  private void forget(Home home, List<AttemptId> ids) {
    var steps = new Steps(router, home.keyspace(), threads, node.clock());
    ids.stream()
        .gather(Gatherers.windowFixed(FORGOTTEN_MAX))
        .forEach(some -> steps.send(new TransactionStep.Forget(some)));
  }
}
