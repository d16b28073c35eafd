package dev.kvorum.kvnode.warmup;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Sends {@link SyntheticRequests} until it is closed. It overwrites keys: never for real data. */
public final class SyntheticLoad implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long REST_NANOS_MAX = Duration.ofMillis(500).toNanos();

  /** New connections have code of their own. */
  private static final int REQUESTS_PER_CONNECTION = 200;

  private static final Set<Integer> EXPECTED_STATUSES = Set.of(200, 201, 204, 404, 412);
  private static final int UNAVAILABLE = 503;
  private static final String REFUSED_LINE = "{\"status\":" + UNAVAILABLE;

  private final int restFactor;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final LongAdder answered = new LongAdder();
  private volatile Optional<String> lastFailure = Optional.empty();

  /**
   * @param restFactor a connection rests this many times as long as its last request took, so a
   *     busy machine gets fewer requests
   */
  public SyntheticLoad(int restFactor) {
    this.restFactor = restFactor;
  }

  /** Opens this many connections to each endpoint. */
  public void start(List<Endpoint> endpoints, int connections) {
    for (int i = 0; i < connections; i++) {
      endpoints.forEach(endpoint -> threads.execute(() -> sendUntilClosed(endpoint)));
    }
  }

  /** The number of requests that were served. */
  public long answered() {
    return answered.sum();
  }

  Optional<String> lastFailure() {
    return lastFailure;
  }

  /** Waits for the requests in flight. */
  @Override
  public void close() {
    closed.countDown();
    threads.close();
  }

  private void sendUntilClosed(Endpoint endpoint) {
    var requests = new SyntheticRequests();
    while (isOpen()) {
      try (var connection = HttpConnection.open(endpoint, TIMEOUT, 0)) {
        boolean isUsable = true;
        for (int sent = 0; sent < REQUESTS_PER_CONNECTION && isUsable && isOpen(); sent++) {
          isUsable = exchange(connection, requests.next());
        }
      } catch (IOException e) {
        failed(String.valueOf(e.getMessage()));
      }
    }
  }

  /** Returns whether the connection takes another request. */
  private boolean exchange(HttpConnection connection, Request request) throws IOException {
    long began = System.nanoTime();
    Response response = connection.exchange(request);
    String body = new String(response.bytes(), StandardCharsets.ISO_8859_1);
    int status = body.contains(REFUSED_LINE) ? UNAVAILABLE : response.status();
    if (EXPECTED_STATUSES.contains(status)) {
      answered.increment();
      rest(Math.min(REST_NANOS_MAX, restFactor * (System.nanoTime() - began)));
    } else {
      failed("%s %s got %d".formatted(request.method(), request.target(), status));
    }
    return connection.reusableAfter(response);
  }

  private void failed(String why) {
    lastFailure = Optional.of(why);
    rest(REST_NANOS_MAX);
  }

  private void rest(long nanos) {
    try {
      var _ = closed.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      closed.countDown();
    }
  }

  private boolean isOpen() {
    return closed.getCount() > 0;
  }
}
