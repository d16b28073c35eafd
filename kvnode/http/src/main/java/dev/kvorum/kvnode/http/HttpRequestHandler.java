package dev.kvorum.kvnode.http;

import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.admission.RequestsInFlight;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.admission.WaitBudget;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.http.auth.CrossSiteFilter;
import dev.kvorum.kvnode.http.common.AnswerMemory;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.common.Service;
import dev.kvorum.kvnode.http.common.ThrownResponses;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.http.kv.EventWriter;
import dev.kvorum.kvnode.http.kv.KvPath;
import dev.kvorum.kvnode.http.kv.WatchService;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.http.metrics.RequestKind;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.time.Duration;
import java.util.Optional;

/**
 * Handles every request of a listener: checks limits, calls the service, sends the response and
 * measures it. One handler for all paths, because Helidon's path templates would decode and
 * normalise the key.
 */
final class HttpRequestHandler implements Handler {

  private final CrossSiteFilter guard;
  private final Service service;
  private final Metrics metrics;
  private final HttpLimits.Timeouts timeouts;
  private final RequestsInFlight places;
  private final ValueMemory responses;
  private final Optional<AdminKeyRequests> adminKeys;

  HttpRequestHandler(
      CrossSiteFilter guard, Service service, Metrics metrics, Listener.Resources resources) {
    this.guard = guard;
    this.service = service;
    this.metrics = metrics;
    timeouts = resources.limits().timeouts();
    int inFlightMax = resources.limits().requests().inFlightMax();
    places = new RequestsInFlight(resources.memory(), inFlightMax, Limit.REQUESTS_IN_FLIGHT);
    responses = resources.responseMemory();
    adminKeys = resources.keys();
  }

  @Override
  public void handle(ServerRequest request, ServerResponse response) {
    if (adminKeys.isPresent() && isBelow(KvPath.ROOT, request)) {
      respond(request, response, adminKeys.get().places(), adminKeys.get().responses());
    } else {
      respond(request, response, places, responses);
    }
    TrackedConnection.current().restIfPipelined();
  }

  private static boolean isBelow(String root, ServerRequest request) {
    return request.prologue().uriPath().rawPath().startsWith(root);
  }

  private void respond(
      ServerRequest request,
      ServerResponse response,
      RequestsInFlight inFlight,
      ValueMemory values) {
    long began = System.nanoTime();
    TrackedConnection connection = TrackedConnection.current();
    var httpExchange = new HttpExchange(request, response, connection);
    response.whenSent(httpExchange::sent);
    guard.responseHeaders(request.headers()).forEach(response::header);
    HttpResponse httpResponse;
    try (var memory = new AnswerMemory(values)) {
      connection.admitTo(inFlight, memory, new WaitBudget(Clock.SYSTEM, () -> timeoutOf(request)));
      httpResponse = keepOrRefuse(answer(request, connection), memory, request);
      connection.beginResponse();
      httpExchange.send(httpResponse);
    }
    if (httpResponse.headers().contains(EventWriter.CONTENT_TYPE)) {
      metrics.streamEnded(httpResponse.status().code());
    } else {
      metrics.answered(
          KvPath.kindOf(request.prologue()),
          httpResponse.status().code(),
          System.nanoTime() - began - connection.asideNanos());
    }
    httpExchange.discardBody();
  }

  /** The service refuses a malformed or too long timeout later, when it parses the parameters. */
  private Duration timeoutOf(ServerRequest request) {
    return QueryParameters.peek(request.prologue(), "timeout")
        .flatMap(DurationText::parse)
        .filter(timeout -> timeout.compareTo(timeouts.requestMax()) <= 0)
        .orElseGet(() -> hasRequestTimeout(request) ? timeouts.request() : timeouts.requestMax());
  }

  /** Admin requests, deletions of ranges and batches that aren't atomic have longer timeouts. */
  private static boolean hasRequestTimeout(ServerRequest request) {
    return isBelow(KvPath.ROOT, request)
        && (KvPath.kindOf(request.prologue()) != RequestKind.BATCH
            || QueryParameters.peek(request.prologue(), "atomic")
                .filter("true"::equals)
                .isPresent());
  }

  /** The services of keyspaces log their own refusals, with the user. This logs all others. */
  private HttpResponse keepOrRefuse(
      HttpResponse answer, AnswerMemory memory, ServerRequest request) {
    HttpResponse kept = memory.keepOrRefuse(answer);
    if (kept instanceof HttpResponse.Whole(_, _, _, Optional<Problem> problem)
        && kept.reachedLimit().isPresent()
        && (!isForKeyspace(request) || answer.reachedLimit().isEmpty())) {
      metrics
          .refusals()
          .add(
              problem.orElseThrow(),
              "port " + request.localPeer().port(),
              request.remotePeer().address());
    }
    return kept;
  }

  private static boolean isForKeyspace(ServerRequest request) {
    return isBelow(KvPath.ROOT, request) || isBelow(WatchService.ROOT, request);
  }

  private HttpResponse answer(ServerRequest request, TrackedConnection connection) {
    try {
      // The services of keyspaces admit a request when they know its user.
      if (!isForKeyspace(request)) {
        connection.admit();
      }
      return guard.refusalOrPreflight(request).orElseGet(() -> service.answer(request));
    } catch (RuntimeException | Error e) {
      return ThrownResponses.of(e, request);
    }
  }
}
