package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.cli.ProblemDetail;
import dev.kvorum.kvnode.cli.client.ConnectFailedException;
import dev.kvorum.kvnode.cli.client.Endpoint;
import dev.kvorum.kvnode.cli.client.HttpConnection;
import dev.kvorum.kvnode.cli.client.NoResponseException;
import dev.kvorum.kvnode.cli.client.Request;
import dev.kvorum.kvnode.cli.client.Response;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends requests to admin ports. Every node knows the cluster, but a node that is about to leave
 * gets no more updates: later requests go to the node with the newest state first.
 */
public final class AdminClient {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int PRECONDITION_FAILED = 412;
  private static final int UNKNOWN_OUTCOME = 504;

  private final List<Endpoint> endpoints;
  private final Duration timeout;

  /** Why a node that runs has not told its state. */
  private Optional<CommandFailedException> refusal = Optional.empty();

  public AdminClient(List<Endpoint> endpoints, Duration timeout) {
    this.endpoints = new ArrayList<>(endpoints);
    this.timeout = timeout;
  }

  /** The newest state of the cluster that a node has. */
  JsonNode cluster() {
    return newest()
        .orElseThrow(
            () ->
                refusal.orElseGet(
                    () -> nobodyAnswers("no node of a cluster answers (" + endpoints + ")")));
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
      byte[] body = response.bytes();
      if (response.status() != 200) {
        ProblemDetail problem = ProblemDetail.of(response.status(), body);
        refusal = problem.isOfAccess() ? Optional.of(problem.asFailure()) : refusal;
      }
      return response.status() == 200
          ? Optional.of(JSON.readTree(body)).filter(told -> told.has("operations"))
          : Optional.empty();
    } catch (ConnectFailedException failed) {
      if (failed.isOfTls()) {
        refusal =
            Optional.of(
                new CommandFailedException(
                    ExitCode.FAILED, String.valueOf(failed.getMessage()), ""));
      }
      return Optional.empty();
    } catch (IOException silent) {
      return Optional.empty();
    }
  }

  List<Endpoint> endpoints() {
    return List.copyOf(endpoints);
  }

  JsonNode get(String path) {
    return send(Request.get(path));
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
        Response response = connection.exchange(request);
        return understood(response.status(), response.bytes());
      } catch (ConnectFailedException nobody) {
        refused.add(nobody.getMessage());
      } catch (NoResponseException lost) {
        throw new CommandFailedException(
            request.method().equals("GET") ? ExitCode.FAILED : ExitCode.UNKNOWN,
            String.valueOf(lost.getMessage()),
            "'kv status' and 'kv operations' show what has begun; asking for the same again does no"
                + " harm.");
      }
    }
    throw new CommandFailedException(
        ExitCode.FAILED,
        "no node can be reached (" + String.join("; ", refused) + ")",
        "Nothing was sent. Is a cluster running? --admin or KVORUM_ADMIN say where its admin ports"
            + " are.");
  }

  private static JsonNode understood(int status, byte[] body) {
    if (status >= 300) {
      ProblemDetail problemDetail = ProblemDetail.of(status, body);
      if (problemDetail.isRefusal()) {
        SilentNodes.refuseIfAny(problemDetail, json(body));
      }
      throw switch (status) {
        case UNKNOWN_OUTCOME -> problemDetail.asFailure(ExitCode.UNKNOWN);
        case PRECONDITION_FAILED -> problemDetail.asFailure(ExitCode.NOT_FOUND);
        default ->
            problemDetail.type().matches(".*:(keyspace|user|token)-not-found")
                ? problemDetail.asFailure(ExitCode.NOT_FOUND)
                : problemDetail.asFailure();
      };
    }
    return json(body);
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
