package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.route.DateCheck;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;

/**
 * Numbers the attempts of this node, and lets their homes forget those that are finished. Any
 * thread.
 */
final class Attempts {
  private static final long FORGET_NANOS = Duration.ofMillis(200).toNanos();
  private static final StepSize IDS_PER_ENTRY_MAX =
      new StepSize("attempts forgotten together", 2048, 1);

  /** Decisions that stay for the sake of an older attempt. More of them could fill the home. */
  private static final int KEPT_MAX = 1024;

  private record Attempt(long keyspace, AttemptId id) {}

  private record Home(long keyspace, long shard) {}

  private final NodeContext node;
  private final Router router;

  private final DateCheck dateCheck;
  private final int run;
  private final AtomicLong lastNumber = new AtomicLong();

  /** When each open attempt has begun. */
  private final Map<Attempt, Long> open = new ConcurrentHashMap<>();

  private final Queue<Attempt> finished = new ConcurrentLinkedQueue<>();
  private long nextForgetNanos;

  Attempts(NodeContext node, Router router, DateCheck dateCheck, long runId) {
    this.node = node;
    this.router = router;
    this.dateCheck = dateCheck;

    run = Long.hashCode(runId);
    nextForgetNanos = node.clock().nanos();
  }

  AttemptId begin(long keyspace, int homeHash, int serialParts) {
    // Most likely above the numbers of earlier starts; otherwise a fence tells where to go on.
    // A wrong date would stay in the fences, and make this node's attempts the youngest for good.
    long micros =
        dateCheck.isChecked() ? TimeUnit.MILLISECONDS.toMicros(node.clock().wallMillis()) : 0;
    long number = lastNumber.updateAndGet(last -> Math.max(last + 1, micros));
    var id = new AttemptId(node.self(), run, number, homeHash, serialParts);
    open.put(new Attempt(keyspace, id), node.clock().nanos());
    return id;
  }

  void end(long keyspace, AttemptId id) {
    open.remove(new Attempt(keyspace, id));
  }

  void goOnAbove(long fence) {
    lastNumber.accumulateAndGet(fence, Math::max);
  }

  /** No shard has a committed lock of this attempt any more. */
  void forgetSoon(long keyspace, AttemptId id) {
    finished.add(new Attempt(keyspace, id));
  }

  /** What fails here, recovery does later. On one thread. */
  void tick(long now) {
    if (now - nextForgetNanos < 0 || finished.isEmpty()) {
      return;
    }
    nextForgetNanos = now + FORGET_NANOS;
    Map<Home, Long> firstOpen = firstOpen(now);
    Map<Home, Integer> kept = new HashMap<>();
    Map<Home, List<AttemptId>> byHome = new LinkedHashMap<>();
    for (Iterator<Attempt> each = finished.iterator(); each.hasNext(); ) {
      Attempt next = each.next();
      Optional<Home> home = homeOf(next);
      if (home.isEmpty()
          || next.id().number() < firstOpen.getOrDefault(home.get(), Long.MAX_VALUE)
          || kept.merge(home.get(), 1, Integer::sum) > KEPT_MAX) {
        each.remove();
        home.ifPresent(
            found -> byHome.computeIfAbsent(found, _ -> new ArrayList<>()).add(next.id()));
      }
    }
    byHome.forEach(this::forget);
  }

  /** A fence above an open attempt would abort it. Recovery aborts the old ones anyway. */
  private Map<Home, Long> firstOpen(long now) {
    Map<Home, Long> numbers = new HashMap<>();
    open.forEach(
        (attempt, began) ->
            homeOf(attempt)
                .filter(_ -> now - began < TransactionRecovery.lockNanos(attempt.id()))
                .ifPresent(home -> numbers.merge(home, attempt.id().number(), Math::min)));
    return numbers;
  }

  private Optional<Home> homeOf(Attempt attempt) {
    return node.map()
        .locate(attempt.keyspace(), attempt.id().homeHash())
        .map(shard -> new Home(attempt.keyspace(), shard.id()));
  }

  private void forget(Home home, List<AttemptId> ids) {
    var steps = new Steps(router, home.keyspace(), node.clock(), () -> {});
    ids.stream()
        .gather(Gatherers.windowFixed(IDS_PER_ENTRY_MAX.get()))
        .forEach(some -> steps.send(new TransactionStep.Forget(some), _ -> {}));
  }
}
