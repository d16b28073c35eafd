package dev.kvorum.kvnode.warmup;

import dev.kvorum.client.http.Request;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/**
 * The requests of one connection, as applications send them. The JVM compiles only the branches
 * that it has seen, and discards the code at the first other one; so they vary.
 */
final class SyntheticRequests {

  private static final String KEYSPACE = "/kv/default";
  private static final int KEYS = 512;
  private static final int VALUE_BYTES_MAX = 256;
  private static final String BINARY_VALUE = "_wAB".repeat(32);
  private static final int LINES_MAX = 8;
  private static final int WRITER_ID_BYTES = 16;

  private final SplittableRandom random = new SplittableRandom();
  private final String writer;
  private long sequence;

  SyntheticRequests() {
    byte[] id = new byte[WRITER_ID_BYTES];
    random.nextBytes(id);
    writer = Base64.getUrlEncoder().withoutPadding().encodeToString(id);
  }

  Request next() {
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4 -> put();
      case 5, 6 -> byWriter(put());
      case 7, 8, 9, 10, 11, 12 -> Request.get(keyPath()).with("Accept", "*/*");
      case 13, 14, 15 -> byWriter(batch(this::putLine));
      case 16, 17, 18 -> batch(this::getLine);
      default -> rarerRequest();
    };
  }

  private Request rarerRequest() {
    return switch (random.nextInt(7)) {
      case 0 -> Request.of("DELETE", keyPath());
      case 1 -> put().with("If-None-Match", "*");
      case 2 -> put().withParameter("ttl=1h");
      case 3 -> Request.get(keyPath()).withParameter("consistency=stale");
      case 4 -> batch(this::putLine);
      case 5 -> Request.get(KEYSPACE + "?routes=true");
      default -> Request.get(KEYSPACE + "?limit=4&prefix=" + key(random.nextInt(KEYS)));
    };
  }

  private Request put() {
    return Request.of("PUT", keyPath(), value().getBytes(StandardCharsets.US_ASCII))
        .with("User-Agent", "kvorum")
        .with("Content-Type", "application/octet-stream");
  }

  private Request byWriter(Request request) {
    return request.withParameter("writer=" + writer + "." + ++sequence).withParameter("timeout=5s");
  }

  /** Its keys differ, as those of a writer must. */
  private Request batch(UnaryOperator<String> lineOfKey) {
    var lines = new StringBuilder();
    int first = random.nextInt(KEYS);
    for (int left = random.nextInt(LINES_MAX); left >= 0; left--) {
      lines.append(lineOfKey.apply(key(first + left))).append('\n');
    }
    return Request.of("POST", KEYSPACE, lines.toString().getBytes(StandardCharsets.US_ASCII))
        .with("Content-Type", "application/x-ndjson");
  }

  private String putLine(String key) {
    String begin = random.nextBoolean() ? "{" : "{\"op\":\"put\",";
    String value = random.nextInt(4) > 0 ? "value\":\"" + value() : "value64\":\"" + BINARY_VALUE;
    return begin + "\"key\":\"" + key + "\",\"" + value + "\"}";
  }

  private String getLine(String key) {
    return "{\"op\":\"get\",\"key\":\"" + key + "\"}";
  }

  private String keyPath() {
    return KEYSPACE + "/" + key(random.nextInt(KEYS));
  }

  private static String key(int number) {
    return "keys/" + number;
  }

  private String value() {
    return "v".repeat(1 + random.nextInt(VALUE_BYTES_MAX));
  }
}
