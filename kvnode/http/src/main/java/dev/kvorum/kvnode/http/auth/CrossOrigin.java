package dev.kvorum.kvnode.http.auth;

import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HttpResponse;
import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.ServerRequestHeaders;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The headers that make browsers let pages of other origins call a port and read its responses
 * (CORS, Fetch standard §3.3).
 *
 * <pre>{@code
 * curl -i -X OPTIONS -H 'Origin: https://app.example' -H 'Access-Control-Request-Method: PUT' \
 *   http://127.0.0.1:8081/kv/default/a
 * }</pre>
 */
final class CrossOrigin {

  private static final Header VARY = HeaderValues.createCached(HeaderNames.VARY, "Origin");

  /** The methods that a page may use: all that any path serves. */
  private static final Header METHODS =
      HeaderValues.createCached(
          HeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "GET, HEAD, PUT, POST, PATCH, DELETE");

  /** The headers that a page may read, beside those that browsers always expose. */
  private static final Header EXPOSED =
      HeaderValues.createCached(
          HeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS,
          "ETag, Kvorum-Outcome, Kvorum-Staleness-Ms, Kvorum-Ttl-Ms, Retry-After, Location, Allow,"
              + " Server-Timing, Kvorum-Deadline, Kvorum-Keeps-Ttl");

  /** Seconds for which a browser caches a preflight; no browser caches it for longer. */
  private static final Header MAX_AGE =
      HeaderValues.createCached(HeaderNames.ACCESS_CONTROL_MAX_AGE, "7200");

  private final boolean all;
  private final List<String> origins;

  /**
   * @param origins the allowed ones; {@code *} for all
   */
  CrossOrigin(List<String> origins) {
    all = origins.contains("*");
    this.origins = origins.stream().map(CrossOrigin::normal).toList();
  }

  /** An origin as browsers send it: in lower case, without the scheme's default port. */
  static String normal(String origin) {
    String lower = origin.toLowerCase(Locale.ROOT);
    String implied = lower.startsWith("https:") ? ":443" : ":80";
    return lower.endsWith(implied) ? lower.substring(0, lower.length() - implied.length()) : lower;
  }

  boolean isOff() {
    return origins.isEmpty();
  }

  /** The origin of the calling page, if it is allowed. */
  Optional<String> allowed(ServerRequestHeaders request) {
    return request.first(HeaderNames.ORIGIN).filter(each -> all || origins.contains(each));
  }

  /** Lets the page read the response if its origin is allowed, and caches store it per origin. */
  List<Header> headers(ServerRequestHeaders request) {
    if (isOff()) {
      return List.of();
    }
    return allowed(request)
        .map(origin -> HeaderValues.create(HeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin))
        .map(allowed -> List.of(VARY, allowed, EXPOSED))
        .orElse(List.of(VARY));
  }

  static boolean isPreflight(ServerRequest request) {
    return request.prologue().method().text().equals("OPTIONS")
        && request.headers().contains(HeaderNames.ACCESS_CONTROL_REQUEST_METHOD);
  }

  /**
   * Allows every header, as unknown ones are ignored, and every path, so that the page can read the
   * error of a wrong one.
   */
  static HttpResponse preflight(ServerRequest request) {
    HttpResponse httpResponse =
        HttpResponse.empty(Status.NO_CONTENT_204, METHODS, MAX_AGE, CacheControl.NO_CACHE);
    HeaderName asked = HeaderNames.ACCESS_CONTROL_REQUEST_HEADERS;
    return request.headers().contains(asked)
        ? httpResponse.with(
            HeaderValues.create(
                HeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, request.headers().get(asked).get()))
        : httpResponse;
  }
}
