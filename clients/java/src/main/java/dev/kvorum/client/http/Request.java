package dev.kvorum.client.http;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP request, for any endpoint.
 *
 * @param target path and query, already encoded: ASCII without spaces
 * @param body empty where there is none
 * @param expected empty for keys and watches, where method and target tell it
 */
public record Request(
    String method,
    String target,
    Map<String, String> headers,
    byte[] body,
    Optional<ExpectedAnswer> expected) {

  private static final String USER_AGENT = "kvorum/".concat(version());

  public Request(String method, String target, Map<String, String> headers, byte[] body) {
    this(method, target, headers, body, Optional.empty());
  }

  public static Request get(String target) {
    return of("GET", target);
  }

  public static Request of(String method, String target) {
    return of(method, target, new byte[0]);
  }

  public static Request of(String method, String target, byte[] body) {
    return new Request(method, target, Map.of(), body);
  }

  /**
   * @throws IllegalArgumentException where the value has characters that would end or garble its
   *     line
   */
  public static String checkHeader(String header, String value) {
    for (int i = 0; i < value.length(); i++) {
      if (value.charAt(i) < ' ' || value.charAt(i) > '~') {
        throw new IllegalArgumentException(header + " may only have printable ASCII characters");
      }
    }
    return value;
  }

  public Request with(String header, String value) {
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(header, checkHeader(header, value));
    return new Request(method, target, more, body, expected);
  }

  /**
   * @param more whose values are checked
   */
  public Request with(Map<String, String> more) {
    if (more.isEmpty()) {
      return this;
    }
    Map<String, String> all = new LinkedHashMap<>(headers);
    all.putAll(more);
    return new Request(method, target, all, body, expected);
  }

  /**
   * @param parameter {@code name=value}, encoded
   */
  public Request withParameter(String parameter) {
    return new Request(
        method, QueryBuilder.append(target, List.of(parameter)), headers, body, expected);
  }

  /** Head and body as they go over the wire, in one piece so that they leave in one write. */
  public byte[] bytesFor(Endpoint endpoint) {
    StringBuilder head = new StringBuilder(256);
    head.append(method)
        .append(' ')
        .append(target)
        .append(" HTTP/1.1\r\nHost: ")
        .append(endpoint.authority());
    endpoint
        .credentials()
        .token()
        .ifPresent(token -> head.append("\r\nAuthorization: Bearer ").append(token.get()));
    Map<String, String> fixed = endpoint.credentials().headers();
    headers.forEach((name, value) -> append(head, name, value));
    for (Map.Entry<String, String> header : fixed.entrySet()) {
      appendDefault(head, header.getKey(), header.getValue());
    }
    if (!fixed.containsKey("User-Agent")) {
      appendDefault(head, "User-Agent", USER_AGENT);
    }
    appendDefault(head, "Accept-Encoding", "identity"); // without it a proxy may choose any coding

    if (body.length > 0
        || method.equals("PUT")
        || method.equals("POST")
        || method.equals("PATCH")) {
      head.append("\r\nContent-Length: ").append(body.length);
    }
    byte[] headBytes = head.append("\r\n\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    byte[] all = Arrays.copyOf(headBytes, headBytes.length + body.length);
    System.arraycopy(body, 0, all, headBytes.length, body.length);
    return all;
  }

  private void appendDefault(StringBuilder head, String name, String value) {
    if (!headers.containsKey(name)) {
      append(head, name, value);
    }
  }

  private static void append(StringBuilder head, String name, String value) {
    head.append("\r\n").append(name).append(": ").append(value);
  }

  /** On the class path the jar's manifest has it, and on the module path the descriptor. */
  private static String version() {
    Module module = Request.class.getModule();
    String version =
        module.isNamed()
            ? module.getDescriptor().rawVersion().orElse(null)
            : Request.class.getPackage().getImplementationVersion();
    return version != null ? version : "unknown";
  }
}
