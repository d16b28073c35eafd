package dev.kvorum.kvnode.flood;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/** Clients of one user that send one kind of request without a pause, until it is closed. */
public final class Flood implements AutoCloseable {

  public enum Size {
    SMALL,
    LARGEST
  }

  public enum Reading {
    READ,
    /** A client sends one request after the other, and reads no response. */
    UNREAD
  }

  public record Case(FloodKind kind, Size size, Reading reading) {

    public static List<Case> all() {
      List<Case> all = new ArrayList<>();
      for (FloodKind kind : FloodKind.values()) {
        for (Size size : Size.values()) {
          for (Reading reading : Reading.values()) {
            all.add(new Case(kind, size, reading));
          }
        }
      }
      return all;
    }

    @Override
    public String toString() {
      return kind + " " + size + " " + reading;
    }
  }

  /** More than the values of 1 MiB that fit into the default pod's share for requests. */
  public static final int CLIENTS = Integer.getInteger("flood.clients", 200);

  /** Beyond this, clients share their requests, and so their keys. */
  private static final int BODY_BYTES_MAX = 32 << 20;

  /** For the flood to fill what it can. */
  private static final Duration HEAD_START = Duration.ofSeconds(1);

  private static final Duration RECONNECT_PAUSE = Duration.ofMillis(50);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Long> ends = new ConcurrentHashMap<>();

  private Flood(int port, List<FloodClient.Request> requests, Reading reading, int clients)
      throws InterruptedException {
    for (int client = 0; client < clients; client++) {
      FloodClient.Request request = requests.get(client % requests.size());
      threads.execute(() -> run(port, request, reading));
    }
    Thread.sleep(HEAD_START);
  }

  public static Flood of(FloodUser user, Case flood, int clients) throws InterruptedException {
    List<FloodClient.Request> requests = new ArrayList<>();
    for (long bytes = 0;
        requests.size() < clients && bytes < BODY_BYTES_MAX;
        bytes += requests.getLast().body().length) {
      requests.add(flood.kind().of(new FloodClient(user, flood.size(), requests.size())));
    }
    return new Flood(user.port(), requests, flood.reading(), clients);
  }

  /** Each client gets one of the paths. */
  public static Flood ofPaths(FloodUser user, List<String> paths, Reading reading)
      throws InterruptedException {
    var client = new FloodClient(user, Size.SMALL, 0);
    return new Flood(
        user.port(),
        paths.stream().map(path -> client.request("GET", path, "")).toList(),
        reading,
        CLIENTS);
  }

  /** Writes the keys that the requests of floods and of quiet users read. */
  public static void storeKeys(FloodUser noisy, List<FloodUser> quiet) throws IOException {
    for (Size size : Size.values()) {
      noisy.store(size);
    }
    for (FloodUser user : quiet) {
      user.store(Size.SMALL);
    }
  }

  /** The number of requests by their status, or {@code unread} or {@code broken}. */
  public Map<String, Long> ends() {
    return new TreeMap<>(ends);
  }

  private void run(int port, FloodClient.Request request, Reading reading) {
    while (!threads.isShutdown()) {
      try (var connection = new FloodConnection()) {
        connection.connect(port, reading);
        while (!threads.isShutdown() && sendOne(connection, request, reading)) {
          Thread.yield();
        }
      } catch (IOException e) {
        count("broken");
      }
      LockSupport.parkNanos(RECONNECT_PAUSE.toNanos());
    }
  }

  /** Returns whether the connection takes another. */
  private boolean sendOne(FloodConnection connection, FloodClient.Request request, Reading reading)
      throws IOException {
    connection.send(request);
    if (reading == Reading.UNREAD) {
      count("unread");
      return true;
    }
    int status = connection.readStatus();
    count(Integer.toString(status));
    return !connection.readRest(request, status).isLast();
  }

  private void count(String end) {
    ends.merge(end, 1L, Long::sum);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
