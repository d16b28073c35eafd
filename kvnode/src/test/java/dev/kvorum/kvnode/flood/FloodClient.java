package dev.kvorum.kvnode.flood;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Makes the requests of one client, for keys below its user's name.
 *
 * @param number clients with different numbers write different keys
 */
record FloodClient(FloodUser user, Flood.Size size, int number) {

  /** Gets another writer each time that it is sent. */
  static final String NEW_WRITER = "&writer=NEW";

  /** Together they are larger than the buffers of a socket. */
  static final int STORED_KEYS = 8;

  /** Shorter than a node waits for a stalled client: otherwise that would end a flood in time. */
  static final int TIMEOUT_SECONDS = Integer.getInteger("flood.timeout", 25);

  private static final String TIMEOUT = "?timeout=" + TIMEOUT_SECONDS + "s";

  record Request(String head, byte[] body) {

    byte[] nextHead() {
      byte[] writer = new byte[16];
      ThreadLocalRandom.current().nextBytes(writer);
      return head.replace(
              NEW_WRITER,
              "&writer=" + Base64.getUrlEncoder().withoutPadding().encodeToString(writer) + ".1")
          .getBytes(StandardCharsets.US_ASCII);
    }
  }

  Request request(String method, String target, String body) {
    return new Request(
        "%s %s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n"
            .formatted(method, target, user.token(), body.length()),
        body.getBytes(StandardCharsets.US_ASCII));
  }

  Request scan(String parameters) {
    return request("GET", keyspace() + "&prefix=" + storedPrefix() + parameters, "");
  }

  Request batch(String parameters, String lines) {
    return request("POST", keyspace() + parameters, lines);
  }

  Request watch(String parameters) {
    return request(
        "GET",
        "/watch/" + user.keyspace() + "?from=start&prefix=" + storedPrefix() + parameters,
        "");
  }

  /** One that has a value of the client's size. */
  String storedKey() {
    return key(storedPrefix() + number % STORED_KEYS);
  }

  String ownKey(String name) {
    return key(ownPrefix() + name + value(990));
  }

  String ownRange() {
    return keyspace()
        + "&prefix="
        + (size == Flood.Size.SMALL ? ownPrefix() : user.name() + "/own/");
  }

  String value(int largestBytes) {
    return "v".repeat(size == Flood.Size.SMALL ? Math.min(128, largestBytes) : largestBytes);
  }

  String puts(int largestLines, int largestBytes) {
    String rest = "\",\"value\":\"" + value(largestBytes) + "\"}\n";
    return IntStream.range(0, lines(largestLines))
        .mapToObj(line -> "{\"key\":\"" + ownPrefix() + line + rest)
        .collect(Collectors.joining());
  }

  String gets(int largestLines) {
    return "{\"op\":\"get\",\"key\":\"%s%d\"}\n"
        .formatted(storedPrefix(), number % STORED_KEYS)
        .repeat(lines(largestLines));
  }

  private int lines(int largest) {
    return size == Flood.Size.SMALL ? Math.min(8, largest) : largest;
  }

  private String storedPrefix() {
    return user.name() + "/" + size + "/";
  }

  private String ownPrefix() {
    return user.name() + "/own/" + size + number + "/";
  }

  private String key(String key) {
    return "/kv/" + user.keyspace() + "/" + key + TIMEOUT;
  }

  private String keyspace() {
    return "/kv/" + user.keyspace() + TIMEOUT;
  }
}
