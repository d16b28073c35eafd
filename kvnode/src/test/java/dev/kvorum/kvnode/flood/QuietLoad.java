package dev.kvorum.kvnode.flood;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ten small requests a second, of one kind after the other, and a snapshot every ten seconds. Its
 * connections are new, so they compete with those of a flood, too.
 */
public final class QuietLoad {

  private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
  private static final int REQUESTS_PER_SNAPSHOT = 100;
  private static final int CONNECTIONS = 5;

  /** The OpenAPI document is large, and a request for it has no user. */
  private static final List<FloodKind> KINDS =
      List.copyOf(EnumSet.complementOf(EnumSet.of(FloodKind.SNAPSHOT, FloodKind.OPEN_API)));

  /** So many requests have each kind. */
  public static final int ROUND = KINDS.size() + 1;

  /**
   * @param nanos since the request was due
   */
  public record Result(String keyspace, FloodKind kind, long nanos, Optional<String> failure) {}

  private final FloodUser user;
  private final int requests;
  private final long startNanos = System.nanoTime();
  private final AtomicInteger next = new AtomicInteger();

  private QuietLoad(FloodUser user, int requests) {
    this.user = user;
    this.requests = requests;
  }

  /** Sends so many requests for each user at the same time. */
  public static List<Result> run(List<FloodUser> users, int requests)
      throws InterruptedException, ExecutionException {
    List<Callable<List<Result>>> connections = new ArrayList<>();
    for (FloodUser user : users) {
      connections.addAll(Collections.nCopies(CONNECTIONS, new QuietLoad(user, requests)::send));
    }
    List<Result> results = new ArrayList<>();
    // Platform threads don't wait behind the virtual ones of a flood.
    try (var threads = Executors.newCachedThreadPool()) {
      for (var sent : threads.invokeAll(connections)) {
        results.addAll(sent.get());
      }
    }
    return results;
  }

  private List<Result> send() throws InterruptedException, IOException {
    List<Result> results = new ArrayList<>();
    while (next.get() < requests) {
      try (var connection = new FloodConnection()) {
        connection.connect(user.port(), Flood.Reading.READ);
        sendUntilClosed(connection, results);
      }
    }
    return results;
  }

  private void sendUntilClosed(FloodConnection connection, List<Result> results)
      throws InterruptedException {
    for (int number = next.getAndIncrement(); number < requests; number = next.getAndIncrement()) {
      long dueNanos = startNanos + number * INTERVAL_NANOS;
      TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
      FloodKind kind =
          number % REQUESTS_PER_SNAPSHOT == 0
              ? FloodKind.SNAPSHOT
              : KINDS.get(number % KINDS.size());
      Optional<String> failure;
      boolean isLast = true;
      try {
        var response =
            connection.exchange(kind.of(new FloodClient(user, Flood.Size.SMALL, number % ROUND)));
        failure =
            response.isDone()
                ? Optional.empty()
                : Optional.of(response.status() + " " + response.beginning().replace('\n', ' '));
        isLast = response.isLast();
      } catch (IOException e) {
        failure = Optional.of(e.toString());
      }
      results.add(new Result(user.keyspace(), kind, System.nanoTime() - dueNanos, failure));
      if (isLast) {
        return;
      }
    }
  }
}
