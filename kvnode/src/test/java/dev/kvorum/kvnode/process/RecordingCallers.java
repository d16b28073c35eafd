package dev.kvorum.kvnode.process;

import dev.kvorum.chaos.history.Condition;
import dev.kvorum.chaos.history.History;
import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.OutcomeUnknownException;
import dev.kvorum.client.Version;
import dev.kvorum.client.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Threads that share one Java client, make random blocking calls, and record their history. */
final class RecordingCallers implements AutoCloseable {
  private static final int THREADS = 48;
  private static final int KEYS = 32;

  /** Bounds the history while the test waits for a node. */
  private static final int CALLS_PER_STEP = 3000;

  private final Keyspace keys;
  private final Recorder recorder = new Recorder();
  private final Map<String, Long> versions = new ConcurrentHashMap<>();
  private final Semaphore allowed = new Semaphore(0);
  private final AtomicLong results = new AtomicLong();
  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private volatile boolean isOver;

  RecordingCallers(Keyspace keys) {
    this.keys = keys;
    for (int i = 0; i < THREADS; i++) {
      int caller = i;
      Thread.Builder kind = i % 2 == 0 ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
      threads.add(CompletableFuture.runAsync(() -> callUntilOver(caller), kind::start));
    }
  }

  /** Returns after some hundred results, while calls go on. Throws what a thread has thrown. */
  void awaitProgress() {
    long goal = results.get() + CALLS_PER_STEP / 10;
    ProcessCluster.await(
        "calls succeed",
        () -> {
          allowed.release(Math.max(0, CALLS_PER_STEP - allowed.availablePermits()));
          threads.forEach(thread -> thread.getNow(null));
          return results.get() >= goal;
        });
  }

  History history() {
    return recorder.history();
  }

  private void callUntilOver(int caller) {
    for (int number = 0; !isOver; number++) {
      allowed.acquireUninterruptibly();
      String key = "joined/" + ThreadLocalRandom.current().nextInt(KEYS);
      Input input = input(key, caller + "-" + number);
      Recorder.Call call = recorder.invoke(caller, key, input);
      try {
        call.complete(send(key, input));
        results.incrementAndGet();
      } catch (NotDoneException failed) {
        call.complete(Output.FAILED);
      } catch (OutcomeUnknownException lost) {
        call.complete(Output.UNKNOWN);
      }
    }
  }

  private Input input(String key, String value) {
    return switch (ThreadLocalRandom.current().nextInt(10)) {
      case 0, 1, 2, 3 -> Input.get();
      case 4, 5, 6 -> Input.put(value);
      case 7 -> Input.delete();
      case 8 -> Input.put(value, Condition.IF_ABSENT);
      default -> Input.put(value, Condition.ifVersion(versions.getOrDefault(key, 1L)));
    };
  }

  private Output send(String key, Input input) {
    return switch (input) {
      case Input.Get _ ->
          keys.get(key)
              .map(entry -> Output.found(entry.text(), seen(key, entry.version())))
              .orElse(Output.NOT_FOUND);
      case Input.Delete _ -> keys.delete(key) ? Output.DELETED : Output.NOT_FOUND;
      case Input.Put(String value, Condition condition) ->
          switch (keys.putIf(key, value, ofClient(condition))) {
            case WriteResult.Written(Version version, boolean isNew) ->
                isNew ? Output.created(seen(key, version)) : Output.replaced(seen(key, version));
            case WriteResult.ConditionFailed(var current) ->
                current
                    .map(version -> Output.preconditionFailed(seen(key, version)))
                    .orElseGet(Output::preconditionFailed);
          };
    };
  }

  private long seen(String key, Version version) {
    versions.put(key, version.unsigned());
    return version.unsigned();
  }

  private static dev.kvorum.client.Condition ofClient(Condition condition) {
    return switch (condition) {
      case Condition.None _ -> dev.kvorum.client.Condition.always();
      case Condition.IfAbsent _ -> dev.kvorum.client.Condition.absent();
      case Condition.IfVersion(long version) ->
          dev.kvorum.client.Condition.is(new Version(version));
    };
  }

  @Override
  public void close() {
    isOver = true;
    allowed.release(THREADS);
    threads.forEach(CompletableFuture::join);
  }
}
