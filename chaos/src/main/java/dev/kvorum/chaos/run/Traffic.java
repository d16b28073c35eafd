package dev.kvorum.chaos.run;

import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.chaos.history.TransactionCall;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** All clients of a run, and one more that reads every key at the beginning and at the end. */
public final class Traffic {

  private static final long POLL_MILLIS = 100;

  private final Load load;
  private final Recorder recorder;
  private final ClientErrors clientErrors = new ClientErrors();
  private final CountDownLatch stop = new CountDownLatch(1);
  private final List<Thread> threads = new ArrayList<>();
  private final long seed;
  private final Workload workload;
  private final TransactionLog log = new TransactionLog();
  private boolean isLeaderless;

  public Traffic(Load load, long seed, Recorder recorder) {
    this(load, seed, recorder, Workload.REGISTERS);
  }

  Traffic(Load load, long seed, Recorder recorder, Workload workload) {
    this.workload = workload;
    this.load = load;
    this.seed = seed;
    this.recorder = recorder;
  }

  /** How often clients met each kind of error. */
  public SortedMap<String, Long> errorCounts() {
    return clientErrors.counts();
  }

  /** Learns what the keyspace can do; returns false if no node answers in time. */
  public boolean learnMode(Duration timeout) throws InterruptedException {
    long begun = System.nanoTime();
    var client = new Client(load.clients() + 1, load, seed, recorder, clientErrors, stop);
    Optional<Boolean> answer = client.learnMode();
    while (answer.isEmpty() && System.nanoTime() - begun < timeout.toNanos()) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      answer = client.learnMode();
    }
    isLeaderless = answer.orElse(false);
    return answer.isPresent();
  }

  /** Empty for a workload without them. */
  Optional<List<TransactionCall>> transactions() {
    return workload == Workload.TRANSACTIONS ? Optional.of(log.calls()) : Optional.empty();
  }

  /** Why the keyspace can't take the workload; empty if it can. */
  Optional<String> workloadRefusal(Duration timeout) throws InterruptedException {
    if (workload == Workload.REGISTERS) {
      return Optional.empty();
    }
    if (isLeaderless) {
      return Optional.of(
          "the keyspace %s is leaderless and has no transactions, nothing was done. Name a Raft keyspace with --keyspace"
              .formatted(load.keyspace()));
    }
    long begun = System.nanoTime();
    var client = new Client(load.clients() + 1, load, seed, recorder, clientErrors, stop);
    do {
      try {
        Connection.Answer answer = client.probeAtomically();
        if (answer.status() == 200) {
          return Optional.empty();
        }
        clientErrors.count(HttpOutcomes.errorKind(answer));
      } catch (IOException e) {
        clientErrors.count("connection broken");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    } while (System.nanoTime() - begun < timeout.toNanos());
    return Optional.of("the store takes no atomic batch, nothing was done: " + errorCounts());
  }

  /** A read and a write that change nothing, and that the history doesn't have. */
  List<AccessCheck.Probe> probes() {
    var client = new Client(load.clients() + 1, load, seed, recorder, clientErrors, stop);
    return List.of(
        () -> client.probe(Input.get()).status(), () -> client.probe(Client.NEVER_DONE).status());
  }

  public void start() {
    for (int id = 1; id <= load.clients(); id++) {
      var client =
          new Client(id, load, seed, recorder, clientErrors, stop).leaderless(isLeaderless);
      threads.add(
          Thread.ofVirtual()
              .name("client-" + id)
              .uncaughtExceptionHandler((_, e) -> clientErrors.count("a client died of " + e))
              .start(task(client)));
    }
  }

  private Runnable task(Client client) {
    return switch (workload) {
      case REGISTERS -> client;
      case TRANSACTIONS ->
          () -> client.repeat(new TransactionClient(client, load, seed, log)::sendNext);
    };
  }

  /** Ends the clients, each after the answer that it waits for. */
  public void stop() throws InterruptedException {
    stop.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /**
   * Reads every key once, with retries, so that lost writes are noticed.
   *
   * @return how long that took; empty if it wasn't done in time
   */
  public Optional<Duration> readAll(Duration timeout) throws InterruptedException {
    long begun = System.nanoTime();
    var reader = new Client(load.clients() + 1, load, seed, recorder, clientErrors, stop);
    Function<String, Output> get = getsBy(reader);
    try {
      for (int key = 0; key < load.keys(); key++) {
        while (get.apply(load.key(key)) instanceof Output.Failed) {
          if (System.nanoTime() - begun > timeout.toNanos()) {
            return Optional.empty();
          }
          TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
      }
    } finally {
      reader.disconnect();
    }
    return Optional.of(Duration.ofNanos(System.nanoTime() - begun));
  }

  private Function<String, Output> getsBy(Client reader) {
    return switch (workload) {
      case REGISTERS -> key -> reader.ask(key, Input.get());
      case TRANSACTIONS -> {
        var transactions = new TransactionClient(reader, load, seed, log);
        yield key -> transactions.sendSingle(new BatchLine.Get(key));
      }
    };
  }
}
