package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.http.ConnectFailedException;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends requests to admin ports. Every node knows the cluster, but a node that is about to leave
 * gets no more updates: later requests go to the node with the newest state first.
 */
public final class AdminClient {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String IF_UNKNOWN =
      "The outcome is unknown. 'kv status' and 'kv operations' show what has begun; asking for the same again does no harm.";
  private static final Duration RETRY_PAUSE = Duration.ofMillis(300);

  /** Nodes may restart during a change, and a restarted one may not know of it yet. */
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);

  private final List<Endpoint> endpoints;
  private final Duration timeout;

  /** Why a node that runs has not told its state. */
  private Optional<CommandFailedException> refusal = Optional.empty();

  /** What went wrong at each endpoint in the last call of {@link #newest}. */
  private final List<String> failures = new ArrayList<>();

  public AdminClient(List<Endpoint> endpoints, Duration timeout) {
    this.endpoints = new ArrayList<>(endpoints);
    this.timeout = timeout;
  }

  /** The newest state of the cluster that a node has. */
  JsonNode cluster() {
    return newest().orElseThrow(this::whyNoState);
  }

  /** For when {@link #newest} has found nothing. */
  CommandFailedException whyNoState() {
    return refusal.orElseGet(
        () -> nobodyAnswers("no node of a cluster answers (" + String.join("; ", failures) + ")"));
  }

  /**
   * Why a node that runs has not let this client in; for when {@link #newest} has found nothing.
   */
  public Optional<CommandFailedException> refusal() {
    return refusal;
  }

  public static CommandFailedException nobodyAnswers(String what) {
    return new CommandFailedException(
        ExitCode.FAILED,
        what,
        "Is a cluster running? 'kv local' starts one here; --admin or KVORUM_ADMIN say where another"
            + " one's admin ports are.");
  }

  /** The newest state of the cluster; empty where no node that belongs to a cluster answers. */
  public Optional<JsonNode> newest() {
    refusal = Optional.empty();
    failures.clear();
    Optional<JsonNode> newest = Optional.empty();
    for (Endpoint endpoint : List.copyOf(endpoints)) {
      Optional<JsonNode> told = cluster(endpoint);
      if (told.isPresent() && versionOf(told) > versionOf(newest)) {
        newest = told;
        endpoints.remove(endpoint);
        endpoints.addFirst(endpoint);
      }
    }
    return newest;
  }

  private static long versionOf(Optional<JsonNode> cluster) {
    return cluster.map(told -> told.path("version").asLong()).orElse(-1L);
  }

  private Optional<JsonNode> cluster(Endpoint endpoint) {
    try (HttpConnection connection = HttpConnection.open(endpoint, timeout)) {
      Response response = connection.exchange(Request.get("/admin/cluster"));
      Optional<ProblemDetail> problem = response.problem();
      if (problem.isEmpty()) {
        return Optional.of(json(response.bytes()));
      }
      failures.add(endpoint + ": " + problem.get().summary());
      if (problem.get().isOfAccess()) {
        refusal = problem.map(RequestFailures::of);
      }
    } catch (ConnectFailedException failed) {
      failures.add(failed.getMessage());
      if (failed.isOfTls()) {
        refusal =
            Optional.of(
                new CommandFailedException(
                    ExitCode.FAILED, String.valueOf(failed.getMessage()), ""));
      }
    } catch (NoResponseException lost) {
      failures.add(lost.getMessage());
    }
    return Optional.empty();
  }

  List<Endpoint> endpoints() {
    return List.copyOf(endpoints);
  }

  JsonNode get(String path) {
    return send(Request.get(path));
  }

  /**
   * Reads the progress of a change that a node has accepted, and retries through restarts.
   *
   * @param change for the message if that fails: the outcome is then unknown
   */
  JsonNode poll(String path, String change, String advice) {
    long deadline = System.nanoTime() + POLL_TIMEOUT.toNanos();
    while (true) {
      try {
        return get(path);
      } catch (CommandFailedException failed) {
        if (System.nanoTime() - deadline >= 0) {
          throw new CommandFailedException(
              ExitCode.UNKNOWN, change + " may still be running: " + failed.getMessage(), advice);
        }
        newest();
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }

  JsonNode send(String method, String path) {
    return send(new Request(method, path, Map.of(), new byte[0]));
  }

  JsonNode send(String method, String path, JsonNode body) {
    byte[] bytes = body.toString().getBytes(StandardCharsets.UTF_8);
    return send(new Request(method, path, Map.of(), bytes));
  }

  JsonNode send(Request request) {
    List<String> refused = new ArrayList<>();
    for (Endpoint endpoint : endpoints) {
      try (HttpConnection connection = HttpConnection.open(endpoint, timeout)) {
        return understood(request, connection.exchange(request));
      } catch (ConnectFailedException nobody) {
        refused.add(nobody.getMessage());
      } catch (NoResponseException lost) {
        throw isRead(request)
            ? new CommandFailedException(
                ExitCode.FAILED, lost.getMessage(), "Reading changes nothing: try again.")
            : new CommandFailedException(ExitCode.UNKNOWN, lost.getMessage(), IF_UNKNOWN);
      }
    }
    throw new CommandFailedException(
        ExitCode.FAILED,
        "no node can be reached (" + String.join("; ", refused) + ")",
        "Nothing was sent. Is a cluster running? --admin or KVORUM_ADMIN say where its admin ports"
            + " are.");
  }

  private static JsonNode understood(Request request, Response response)
      throws NoResponseException {
    Optional<ProblemDetail> found = response.problem();
    if (found.isEmpty()) {
      return json(response.bytes());
    }
    ProblemDetail problem = found.get();
    if (problem.isFailedCondition() || problem.type().matches("(keyspace|user|token)-not-found")) {
      SilentNodes.refuseIfAny(problem, json(response.bytes()));
      throw RequestFailures.of(problem, ExitCode.NOT_FOUND);
    }
    throw isRead(request)
        ? RequestFailures.of(problem)
        : RequestFailures.ofWrite(problem, IF_UNKNOWN);
  }

  private static boolean isRead(Request request) {
    return request.method().equals("GET");
  }

  private static JsonNode json(byte[] body) {
    try {
      return JSON.readTree(body);
    } catch (IOException e) {
      throw new CommandFailedException(
          ExitCode.FAILED, "the answer is not JSON", "Is this an admin port?");
    }
  }
}
