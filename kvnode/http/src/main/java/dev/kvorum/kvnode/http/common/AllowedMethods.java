package dev.kvorum.kvnode.http.common;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Dispatches by method. A method that the path doesn't take gets 405; OPTIONS lists the others. */
public final class AllowedMethods {

  private AllowedMethods() {}

  public static HttpResponse read(ServerRequest request, Supplier<HttpResponse> answer) {
    return among(List.of("GET", "HEAD"), request, answer);
  }

  /** One handler per method; HEAD is handled as GET. */
  public static HttpResponse by(
      ServerRequest request, Map<String, Supplier<HttpResponse>> answers) {
    Map<String, Supplier<HttpResponse>> all = new TreeMap<>(answers);
    if (answers.containsKey("GET")) {
      all.put("HEAD", answers.get("GET"));
    }
    String method = request.prologue().method().text();
    return among(
        List.copyOf(all.keySet()), request, () -> Objects.requireNonNull(all.get(method)).get());
  }

  public static HttpResponse only(
      String method, ServerRequest request, Supplier<HttpResponse> answer) {
    return among(List.of(method), request, answer);
  }

  public static HttpResponse options(String allowed) {
    return HttpResponse.empty(
        Status.NO_CONTENT_204,
        HeaderValues.create(HeaderNames.ALLOW, allowed),
        CacheControl.NO_CACHE);
  }

  private static HttpResponse among(
      List<String> methods, ServerRequest request, Supplier<HttpResponse> answer) {
    String method = request.prologue().method().text();
    if (methods.contains(method)) {
      return answer.get();
    }
    String allowed = String.join(", ", methods) + ", OPTIONS";
    return method.equals("OPTIONS") ? options(allowed) : Problems.methodNotAllowed(method, allowed);
  }
}
