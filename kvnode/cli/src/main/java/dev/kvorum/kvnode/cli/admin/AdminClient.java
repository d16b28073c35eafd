package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AccessChange;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.PlainTransport;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Sends requests to admin ports. Every node knows the cluster, but a node that is about to leave
 * gets no more updates: later requests go to the node with the newest state first.
 */
public final class AdminClient {

  /** Nodes may restart during a change, and a restarted one may not know of it yet. */
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration PROGRESS_PAUSE = Duration.ofMillis(300);
  private static final String IF_UNKNOWN =
      "The outcome is unknown. 'kv status' and 'kv operations' show what has begun; asking for the same again does no harm.";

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
  AdminAnswer<ClusterInfo> cluster() {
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
  public Optional<AdminAnswer<ClusterInfo>> newest() {
    refusal = Optional.empty();
    failures.clear();
    Optional<AdminAnswer<ClusterInfo>> newest = Optional.empty();
    for (Endpoint endpoint : List.copyOf(endpoints)) {
      try {
        AdminAnswer<ClusterInfo> told = sendTo(List.of(endpoint), AdminRoutes.CLUSTER.of());
        if (newest.isEmpty() || told.value().version() > newest.get().value().version()) {
          newest = Optional.of(told);
          endpoints.remove(endpoint);
          endpoints.addFirst(endpoint);
        }
      } catch (CallFailedException failed) {
        note(failed.failure().orElseThrow());
      }
    }
    return newest;
  }

  ClusterInfo clusterInfo() {
    return cluster().value();
  }

  private void note(Failure failure) {
    switch (failure) {
      case Failure.Answered answered -> {
        failures.add(answered.endpoint() + ": " + answered.reason());
        if (answered.detail().isOfAccess()) {
          refusal = Optional.of(RequestFailures.of(answered.detail()));
        }
      }
      case Failure.Unreachable nobody -> {
        String why = nobody.cause().getMessage();
        failures.add(why);
        if (nobody.cause().ofTls().isPresent()) {
          refusal = Optional.of(new CommandFailedException(ExitCode.FAILED, why, ""));
        }
      }
      case Failure.Lost lost -> failures.add(lost.reason());
    }
  }

  List<Endpoint> endpoints() {
    return List.copyOf(endpoints);
  }

  /** As {@link #send}, for a caller that can do without the answer. */
  <A> AdminAnswer<A> trySend(AdminRequest<A> request) throws CallFailedException {
    return sendTo(endpoints(), request);
  }

  /**
   * Reads the progress of a change that a node has accepted, also through restarts.
   *
   * @param change for the message if that fails: the outcome is then unknown
   */
  <A> AdminAnswer<A> poll(AdminRequest<A> request, String change, String advice) {
    return ProgressPoller.silent(PROGRESS_PAUSE)
        .until(
            poller -> {
              try {
                return Optional.of(trySend(request));
              } catch (CallFailedException failed) {
                if (poller.hasWaited(PROGRESS_TIMEOUT)) {
                  throw new CommandFailedException(
                      ExitCode.UNKNOWN,
                      change + " may still be running: " + failed.getMessage(),
                      advice);
                }
                newest();
                return Optional.empty();
              }
            });
  }

  /** Sends the request once. */
  <A> AdminAnswer<A> send(AdminRequest<A> request) {
    try {
      return trySend(request);
    } catch (CallFailedException failed) {
      throw switch (failed.failure().orElseThrow()) {
        case Failure.Unreachable nobody ->
            new CommandFailedException(
                ExitCode.FAILED,
                nobody.reason(),
                "Nothing was sent. Is a cluster running? --admin or KVORUM_ADMIN say where its admin ports"
                    + " are.");
        case Failure.Lost lost ->
            request.isRead()
                ? new CommandFailedException(
                    ExitCode.FAILED, lost.reason(), "Reading changes nothing: try again.")
                : new CommandFailedException(ExitCode.UNKNOWN, lost.reason(), IF_UNKNOWN);
        case Failure.Answered answered -> refused(request, answered);
      };
    }
  }

  private <A> AdminAnswer<A> sendTo(List<Endpoint> nodes, AdminRequest<A> request)
      throws CallFailedException {
    return AdminAnswer.read(
        PlainTransport.once(new Endpoints(nodes, timeout), request.http()),
        request.route().answer());
  }

  private static CommandFailedException refused(
      AdminRequest<?> request, Failure.Answered answered) {
    ProblemDetail problem = answered.detail();
    if (problem.isFailedCondition() || problem.type().matches("(keyspace|user|token)-not-found")) {
      SilentNodes.refuseIfAny(
          problem, AdminAnswer.read(answered.body(), AccessChange.class).value());
      return RequestFailures.of(problem, ExitCode.NOT_FOUND);
    }
    return request.isRead()
        ? RequestFailures.of(problem)
        : RequestFailures.ofWrite(problem, IF_UNKNOWN);
  }
}
