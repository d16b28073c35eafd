package dev.kvorum.kvnode.http.kv;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.http.auth.Gate;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.Service;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.http.usage.Accounting;
import dev.kvorum.kvnode.http.usage.PacedOutput;
import dev.kvorum.kvnode.http.usage.RequestUsage;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Gives each request for keys, and each watch, its {@link RequestUsage}. Others only pass the
 * throttle.
 */
public record UsageFilter(Accounting accounting) {
  public Gate.Guarded ofKeys(Gate.Guarded service) {
    return (request, caller) -> {
      var usage =
          new RequestUsage(
              accounting, request, caller, KvPath.keyspaceBelow(request.prologue(), KvPath.ROOT));
      Supplier<HttpResponse> answer = () -> service.answer(request, caller);
      HttpResponse response =
          usage.answer(KvPath.isRange(request.prologue()) ? () -> usage.asCurrent(answer) : answer);
      caller
          .key()
          .ifPresent(key -> usage.keyAnswered(KvPath.kindOf(request.prologue()), key, response));
      caller.deletedRange().ifPresent(range -> usage.deletionAnswered(range, response));
      return response;
    };
  }

  /**
   * @param draining whether watches are to end, which a limit must not delay
   */
  public Gate.Guarded ofWatches(Gate.Guarded service, BooleanSupplier draining) {
    return (request, caller) -> {
      var usage =
          new RequestUsage(
              accounting,
              request,
              caller,
              KvPath.keyspaceBelow(request.prologue(), WatchService.ROOT));
      HttpResponse response =
          usage.answer(
              () ->
                  paced(
                      service.answer(request, caller),
                      () -> draining.getAsBoolean() ? Long.MAX_VALUE : usage.spareBytes()));
      boolean isPassing =
          response.status() == Status.TOO_MANY_REQUESTS_429
              || response.status() == Status.SERVICE_UNAVAILABLE_503;
      return isPassing && WatchService.isBrowser(request) ? again(response) : response;
    };
  }

  /** Changes and the pages of backups never wait. */
  public Gate.Guarded ofAdmin(Gate.Guarded service) {
    return (request, caller) ->
        request.prologue().method().text().equals("GET")
                && !request.prologue().uriPath().rawPath().startsWith(AdminRoutes.MAKE_CUT.path())
            ? report(caller.name(), () -> service.answer(request, caller))
            : service.answer(request, caller);
  }

  /** For a service that knows no users. It counts as one. */
  public Service ofPublic(String path, Service service) {
    return request -> report(path, () -> service.answer(request));
  }

  private HttpResponse report(String user, Supplier<HttpResponse> service) {
    return accounting
        .throttle()
        .serveReport(user, TrackedConnection.current().place(), service)
        .orElse(Problems.busy(Limit.PROCESSOR_TIME));
  }

  private static HttpResponse again(HttpResponse refusal) {
    return refusal.headers().contains(HeaderValues.CONNECTION_CLOSE)
        ? EventWriter.again().with(HeaderValues.CONNECTION_CLOSE)
        : EventWriter.again();
  }

  private static HttpResponse paced(HttpResponse response, LongSupplier spareBytes) {
    return response instanceof HttpResponse.Streamed(var status, var headers, var body)
        ? new HttpResponse.Streamed(
            status,
            headers,
            out ->
                body.writeTo(new PacedOutput(out, spareBytes, TrackedConnection.current()::pause)))
        : response;
  }
}
