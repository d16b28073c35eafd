package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells whether the cluster is idle, so that a backup or a restore needn't leave room for its
 * clients. It reads the request rates of the console, which are some seconds old. In doubt the
 * cluster is busy, as when a node hasn't told its rate. Thread-safe.
 */
final class ClientTraffic implements AutoCloseable {

  /** A smaller transfer takes only a moment anyway, and doesn't ask. */
  private static final long BEGIN_BYTES = 8 << 20;

  /** As often as the nodes take a sample. */
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** Without a further sample, the cluster counts as idle for so long. */
  private static final Duration SAMPLE_LIFE = INTERVAL.multipliedBy(3);

  /** Up to this rate of requests a cluster counts as idle, so that probes don't slow a backup. */
  private static final double PROBES_PER_SECOND_MAX = 2;

  private final BackupClient admin;
  private final Thread reader =
      Thread.ofVirtual().name("kv-client-traffic").unstarted(this::readUntilInterrupted);
  private long bytesUntilReading = BEGIN_BYTES;
  private volatile long idleUntilNanos = System.nanoTime();

  ClientTraffic(BackupClient admin) {
    this.admin = admin;
  }

  /** The caller has read or sent so many more bytes of rows. */
  synchronized void transferred(long bytes) {
    if (bytesUntilReading > 0 && bytes >= bytesUntilReading) {
      reader.start();
    }
    bytesUntilReading -= bytes;
  }

  boolean isIdle() {
    return System.nanoTime() - idleUntilNanos < 0;
  }

  private void readUntilInterrupted() {
    Optional<String> cursor = Optional.empty();
    try {
      while (true) {
        cursor = read(cursor);
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException closed) {
      // The transfer has ended.
    }
  }

  /** Returns the cursor for the next request. */
  private Optional<String> read(Optional<String> cursor) {
    AdminRequest<?> all = AdminRoutes.OVERVIEW.of();
    JsonNode overview;
    try {
      byte[] answer =
          admin.attempt(cursor.isEmpty() ? all : all.withParameter("since", cursor.get()));
      overview = BackupClient.json(answer, JsonNode.class);
    } catch (CallFailedException | CommandFailedException _) {
      return cursor; // the transfer itself reports an outage
    }
    JsonNode samples = overview.path("samples").path("points");
    if (!samples.isEmpty()) {
      JsonNode last = samples.get(samples.size() - 1);
      boolean isIdle =
          last.path("requests").asDouble(Double.MAX_VALUE) <= PROBES_PER_SECOND_MAX
              && last.path("nodes").asInt() >= overview.path("nodes").size();
      idleUntilNanos = System.nanoTime() + (isIdle ? SAMPLE_LIFE.toNanos() : 0);
    }
    return Optional.ofNullable(overview.path("cursor").textValue());
  }

  @Override
  public synchronized void close() {
    bytesUntilReading = 0; // a request that ends later starts no reader
    reader.interrupt();
  }
}
