package dev.kvorum.kvnode.http;

import static dev.kvorum.kvnode.Utf8.text;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.KeyspaceLayout;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A store that holds each write until the test gives its outcome. A put is named {@code a=1}. */
final class HeldStore implements KeyValueStore {

  /** The writes that came, in order. */
  final BlockingQueue<String> begun = new LinkedBlockingQueue<>();

  private final Map<String, CompletableFuture<Outcome>> outcomes = new ConcurrentHashMap<>();
  private final AtomicInteger underWay = new AtomicInteger();
  private final AtomicInteger mostUnderWay = new AtomicInteger();
  private volatile Optional<Outcome> ofAll = Optional.empty();
  private volatile long deadlineNanos;

  /** Waits for the next write. */
  String next() throws InterruptedException {
    String next = begun.poll(60, TimeUnit.SECONDS);
    assertNotNull(next, "no line begins");
    return next;
  }

  void end(String put, Outcome outcome) {
    held(put).complete(outcome);
  }

  void fail(String put, RuntimeException fault) {
    held(put).completeExceptionally(fault);
  }

  /** Ends all that are held, and all that come. */
  void endAll(Outcome outcome) {
    ofAll = Optional.of(outcome);
    outcomes.values().forEach(each -> each.complete(outcome));
  }

  int mostUnderWay() {
    return mostUnderWay.get();
  }

  /** Waits until the time of the last write is over. */
  void awaitDeadline() {
    while (System.nanoTime() - deadlineNanos < 0) {
      LockSupport.parkNanos(deadlineNanos - System.nanoTime());
    }
  }

  private CompletableFuture<Outcome> held(String put) {
    return outcomes.computeIfAbsent(put, _ -> new CompletableFuture<>());
  }

  @Override
  public Outcome.OfWrite write(String keyspace, Command command, long deadlineNanos) {
    String put =
        switch (command) {
          case Command.Put written -> text(written.key()) + "=" + text(written.value());
          case Command.Delete _, Command.Touch _, Command.Add _, Transaction _, WriteGroup _ ->
              text(command.key());
        };
    this.deadlineNanos = deadlineNanos;
    mostUnderWay.accumulateAndGet(underWay.incrementAndGet(), Math::max);
    CompletableFuture<Outcome> outcome = held(put);
    begun.add(put);
    ofAll.ifPresent(outcome::complete);
    try {
      return (Outcome.OfWrite) outcome.get();
    } catch (InterruptedException e) {
      throw new IllegalStateException("cut off", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } finally {
      underWay.decrementAndGet();
    }
  }

  @Override
  public OptionalLong groupOf(String keyspace, byte[] key) {
    return OptionalLong.empty();
  }

  @Override
  public List<Outcome.OfWrite> writeGroup(String keyspace, WriteGroup group, long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Outcome.OfRead read(
      String keyspace, byte[] key, Consistency consistency, long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public ChangesResult changes(String keyspace, ChangesRequest request, long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<KeyspaceLayout> layout(String keyspace) {
    throw new UnsupportedOperationException();
  }
}
