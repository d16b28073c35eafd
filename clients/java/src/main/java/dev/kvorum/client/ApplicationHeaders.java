package dev.kvorum.client;

import dev.kvorum.client.http.Request;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks the headers that an application adds to requests. */
final class ApplicationHeaders {
  /** They would change what a request does, or how its answer is read. */
  private static final Set<String> RESERVED =
      Set.of(
          "accept",
          "accept-encoding",
          "authorization",
          "connection",
          "content-encoding",
          "content-length",
          "content-type",
          "expect",
          "host",
          "idempotency-key",
          "if-match",
          "if-none-match",
          "last-event-id",
          "prefer",
          "trailer",
          "transfer-encoding",
          "upgrade",
          "x-idempotency-key");

  private static final Pattern NAME = Pattern.compile("[-!#$%&'*+.^_`|~0-9A-Za-z]+");

  private ApplicationHeaders() {}

  /** Returns a copy in which each name has one spelling. */
  static Map<String, String> check(Map<String, String> headers) {
    Map<String, String> checked = new LinkedHashMap<>();
    headers.forEach(
        (name, value) -> checked.put(checkName(name), Request.checkHeader(name, value)));
    return checked;
  }

  private static String checkName(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("'" + name + "' is no name of a header");
    }
    if (RESERVED.contains(lower)) {
      throw new IllegalArgumentException("an application can't set the header " + name);
    }
    return lower.equals("user-agent") ? "User-Agent" : lower;
  }
}
