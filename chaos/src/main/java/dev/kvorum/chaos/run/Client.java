package dev.kvorum.chaos.run;

import dev.kvorum.chaos.history.Condition;
import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sends one request after the other at its pace, and records the requests and the answers. */
public final class Client implements Runnable {

  /**
   * After so many requests it opens another connection, which may lead to a node that was down
   * before.
   */
  private static final int REQUESTS_MAX = 50;

  /** A write that changes nothing if its key was never written. */
  static final Input NEVER_DONE = Input.delete(Condition.ifVersion(1));

  private final int id;
  private final Load load;
  private final Recorder recorder;
  private final ClientErrors clientErrors;
  private final CountDownLatch stop;
  private final SplittableRandom random;
  private final Map<String, Long> versions = new HashMap<>();
  private Optional<Connection> connection = Optional.empty();
  private int requests;
  private long written;
  private long idempotencyKeys;
  private boolean isLeaderless;

  public Client(
      int id,
      Load load,
      long seed,
      Recorder recorder,
      ClientErrors clientErrors,
      CountDownLatch stop) {
    this.id = id;
    this.load = load;
    this.recorder = recorder;
    this.clientErrors = clientErrors;
    this.stop = stop;
    this.random = new SplittableRandom(seed * 31 + id);
  }

  @Override
  public void run() {
    repeat(
        () -> {
          String key = load.key(random.nextInt(load.keys()));
          ask(key, input(key));
          return 1;
        });
  }

  /**
   * @param request sends one, and returns the number of its operations
   */
  void repeat(IntSupplier request) {
    long pause = load.pause().toNanos();
    long due = System.nanoTime() + random.nextLong(pause + 1); // clients don't begin all at once
    try {
      while (!stop.await(due - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        int operations = request.getAsInt();
        // A client that had to wait goes on at its pace, and doesn't catch up.
        due = Math.max(due + operations * pause, System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      disconnect();
    }
  }

  /**
   * Asks whether the keyspace is leaderless: then its keys have no conditions, and no answer says
   * whether a key was there. Empty if no node answers.
   */
  Optional<Boolean> learnMode() {
    try {
      String kind = HttpOutcomes.errorKind(probe(NEVER_DONE));
      return switch (kind) {
        case "400 needs-raft" -> Optional.of(true);
        case "404 key-not-found", "412 precondition-failed" -> Optional.of(false);
        default -> {
          clientErrors.count(kind);
          yield Optional.empty();
        }
      };
    } catch (IOException e) {
      clientErrors.count("connection broken");
      return Optional.empty();
    }
  }

  /** Sends a request for a key that is never written, and doesn't record it. */
  Connection.Answer probe(Input input) throws IOException {
    try {
      return send(connected(), load.prefix() + "mode", input);
    } finally {
      disconnect();
    }
  }

  /** Sends an atomic batch of gets for keys that are never written, and doesn't record it. */
  Connection.Answer probeAtomically() throws IOException {
    List<BatchLine> lines =
        IntStream.range(0, 8)
            .<BatchLine>mapToObj(i -> new BatchLine.Get(load.prefix() + "mode" + i))
            .toList();
    try {
      return post(lines, Map.of());
    } finally {
      disconnect();
    }
  }

  int id() {
    return id;
  }

  Client leaderless(boolean is) {
    isLeaderless = is;
    return this;
  }

  private Input input(String key) {
    String value = "c" + id + "-" + written++;
    if (isLeaderless) {
      return switch (random.nextInt(20)) {
        case 0, 1, 2, 3, 4, 5, 6, 7 -> Input.get();
        case 8, 9 -> Input.delete();
        default -> Input.put(value);
      };
    }
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4, 5, 6 -> Input.get();
      case 7, 8, 9, 10, 11, 12, 13 -> Input.put(value);
      case 14, 15, 16 -> Input.put(value, Condition.ifVersion(versions.getOrDefault(key, 1L)));
      case 17 -> Input.put(value, Condition.IF_ABSENT);
      case 18 -> Input.delete();
      default -> Input.delete(Condition.ifVersion(versions.getOrDefault(key, 1L)));
    };
  }

  /** Sends a request once, and returns its outcome. */
  public Output ask(String key, Input input) {
    Recorder.Call call = recorder.invoke(id, key, input);
    Output output = exchange(key, input);
    call.complete(output);
    return output;
  }

  /** Sends an atomic batch once, and records each line as an operation on its key. */
  BatchOutcome askAtomically(List<BatchLine> lines, Map<String, String> headers) {
    List<Recorder.Call> calls =
        lines.stream().map(line -> recorder.invoke(id, line.key(), line.input())).toList();
    BatchOutcome outcome = exchange(lines, headers);
    for (int i = 0; i < calls.size(); i++) {
      calls.get(i).complete(outcome.outputs().get(i));
    }
    return outcome;
  }

  private BatchOutcome exchange(List<BatchLine> lines, Map<String, String> headers) {
    try {
      Connection.Answer answer = post(lines, headers);
      if (answer.status() != 200 && answer.status() != 412) {
        clientErrors.count(HttpOutcomes.errorKind(answer));
      }
      return BatchOutcome.of(lines, answer);
    } catch (Connection.NotConnected e) {
      clientErrors.count("not connected");
      return BatchOutcome.notDone(lines);
    } catch (IOException | NumberFormatException e) {
      abandonConnection(e);
      return BatchOutcome.unknown(lines);
    }
  }

  private Output exchange(String key, Input input) {
    try {
      Connection.Answer answer = send(connected(), key, input);
      Output output = HttpOutcomes.output(input, answer, isLeaderless);
      switch (output) {
        case Output.Created(long version) -> versions.put(key, version);
        case Output.Replaced(long version) -> versions.put(key, version);
        case Output.Written(long version) -> versions.put(key, version);
        case Output.Found(String _, long version) -> versions.put(key, version);
        case Output.Failed _, Output.Unknown _ ->
            clientErrors.count(HttpOutcomes.errorKind(answer));
        case Output.NotFound _, Output.PreconditionFailed _, Output.Deleted _ -> {}
      }
      return output;
    } catch (Connection.NotConnected e) {
      clientErrors.count("not connected");
      return Output.FAILED;
    } catch (IOException | NumberFormatException e) {
      abandonConnection(e);
      return input instanceof Input.Get ? Output.FAILED : Output.UNKNOWN;
    }
  }

  private void abandonConnection(Exception cause) {
    clientErrors.count(
        cause instanceof SocketTimeoutException ? "no answer in time" : "connection broken");
    disconnect();
  }

  private Connection connected() throws Connection.NotConnected {
    if (connection.isEmpty() || requests >= REQUESTS_MAX || !connection.get().isOpen()) {
      disconnect();
      URI endpoint = load.endpoints().get(random.nextInt(load.endpoints().size()));
      String host = load.host().orElse(endpoint.getAuthority());
      connection =
          Optional.of(
              new Connection(
                  endpoint, host, load.timeout().plus(Duration.ofSeconds(1)), load.credentials()));
      requests = random.nextInt(REQUESTS_MAX / 2); // clients don't reconnect all at once
    }
    requests++;
    return connection.get();
  }

  private Connection.Answer send(Connection to, String key, Input input) throws IOException {
    String path =
        "/kv/" + load.keyspace() + "/" + key + "?timeout=" + load.timeout().toMillis() + "ms";
    return switch (input) {
      case Input.Get _ -> {
        // Every third read relies on the leader's lease, which is as strong while clocks run at the
        // same rate.
        String mode = random.nextInt(3) == 0 ? "&consistency=lease" : "";
        yield to.send("GET", path + mode, Map.of(), "");
      }
      case Input.Put(String value, Condition condition) ->
          to.send("PUT", path, headers(condition), value);
      case Input.Delete(Condition condition) -> to.send("DELETE", path, headers(condition), "");
    };
  }

  private Connection.Answer post(List<BatchLine> lines, Map<String, String> headers)
      throws IOException {
    String path =
        "/kv/" + load.keyspace() + "?atomic=true&timeout=" + load.timeout().toMillis() + "ms";
    String body = lines.stream().map(line -> line.json() + "\n").collect(Collectors.joining());
    return connected().send("POST", path, headers, body);
  }

  private Map<String, String> headers(Condition condition) {
    var headers = new HashMap<String, String>();
    switch (condition) {
      case Condition.None _ -> {}
      case Condition.IfAbsent _ -> headers.put("If-None-Match", "*");
      case Condition.IfVersion(long version) ->
          headers.put("If-Match", "\"" + Long.toUnsignedString(version) + "\"");
    }
    headers.putAll(idempotencyKey());
    return headers;
  }

  /** The header for the next write, if it is to have one. */
  Map<String, String> idempotencyKey() {
    boolean named =
        !isLeaderless
            && switch (load.named()) {
              case NEVER -> false;
              case HALF -> random.nextBoolean();
              case ALWAYS -> true;
            };
    // Unique for this run's keys: the prefix is, and this client counts its keys.
    return named
        ? Map.of(
            "Idempotency-Key",
            Integer.toHexString(load.prefix().hashCode()) + "-" + id + "-" + ++idempotencyKeys)
        : Map.of();
  }

  void disconnect() {
    if (connection.isPresent()) {
      try {
        connection.get().close();
      } catch (IOException e) {
        clientErrors.count("connection not closed");
      }
    }
    connection = Optional.empty();
  }
}
