package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.http.auth.CrossSiteFilter;
import dev.kvorum.kvnode.http.common.AnswerMemory;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Service;
import dev.kvorum.kvnode.http.common.ThrownResponses;
import dev.kvorum.kvnode.http.common.ValueMemory;
import dev.kvorum.kvnode.http.connection.RequestPlaces;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.http.kv.EventWriter;
import dev.kvorum.kvnode.http.kv.KvPath;
import dev.kvorum.kvnode.http.kv.WatchService;
import dev.kvorum.kvnode.http.metrics.Metrics;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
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
  private final RequestPlaces places;
  private final ValueMemory responses;
  private final Optional<AdminKeyRequests> adminKeys;

  HttpRequestHandler(
      CrossSiteFilter guard, Service service, Metrics metrics, Listener.Resources resources) {
    this.guard = guard;
    this.service = service;
    this.metrics = metrics;
    int inFlightMax = resources.limits().requests().inFlightMax();
    places =
        new RequestPlaces(
            resources.memory(),
            inFlightMax,
            "The node answers "
                + inFlightMax
                + " requests at a time: send this one again a little later.");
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
      ServerRequest request, ServerResponse response, RequestPlaces inFlight, ValueMemory values) {
    long began = System.nanoTime();
    TrackedConnection connection = TrackedConnection.current();
    var httpExchange = new HttpExchange(request, response, connection);
    response.whenSent(httpExchange::sent);
    guard.responseHeaders(request.headers()).forEach(response::header);
    HttpResponse httpResponse;
    try (var memory = new AnswerMemory(values)) {
      connection.admitTo(inFlight, memory);
      httpResponse = memory.keepOrRefuse(answer(request, connection));
      httpExchange.send(httpResponse);
    }
    if (httpResponse.headers().contains(EventWriter.CONTENT_TYPE)) {
      metrics.streamEnded(httpResponse.status().code());
    } else {
      metrics.answered(
          KvPath.kindOf(request.prologue()),
          httpResponse.status().code(),
          System.nanoTime() - began);
    }
    httpExchange.discardBody();
  }

  private HttpResponse answer(ServerRequest request, TrackedConnection connection) {
    try {
      // The services of keyspaces admit a request when they know its user.
      if (!isBelow(KvPath.ROOT, request) && !isBelow(WatchService.ROOT, request)) {
        connection.admit();
      }
      return guard.refusalOrPreflight(request).orElseGet(() -> service.answer(request));
    } catch (RuntimeException | Error e) {
      return ThrownResponses.of(e, request);
    }
  }
}
