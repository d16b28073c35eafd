package dev.kvorum.kvnode.cli.bench;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** A request's bytes, made once; only the digits of the key change. Belongs to one connection. */
final class RequestTemplate {

  private static final int DIGITS = 10;

  /** 16 bytes. */
  private static final String KEY = "bench-" + "0".repeat(DIGITS);

  private final ByteBuffer head;
  private final ByteBuffer value;
  private final ByteBuffer[] both;
  private final int lastDigit;

  private RequestTemplate(byte[] headBytes, ByteBuffer value) {
    this.head = ByteBuffer.allocateDirect(headBytes.length).put(headBytes);
    this.value = value;
    this.both = new ByteBuffer[] {head, value};
    this.lastDigit =
        new String(headBytes, StandardCharsets.ISO_8859_1).indexOf(KEY) + KEY.length() - 1;
  }

  /** A value that cannot be compressed; all connections send the same. */
  static ByteBuffer value(BenchPlan.Load load) {
    byte[] bytes = new byte[load.valueBytes()];
    new Random(load.valueBytes()).nextBytes(bytes);
    return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip().asReadOnlyBuffer();
  }

  static RequestTemplate put(BenchPlan.Load load, Endpoint endpoint, ByteBuffer value) {
    Request request = Request.of("PUT", target(load), new byte[value.remaining()]);
    byte[] whole = request.bytesFor(endpoint);
    byte[] head = Arrays.copyOf(whole, whole.length - value.remaining());
    return new RequestTemplate(head, value.duplicate());
  }

  static RequestTemplate get(BenchPlan.Load load, Endpoint endpoint) {
    List<String> query = load.readParameters();
    String target = target(load) + (query.isEmpty() ? "" : "?" + String.join("&", query));
    return new RequestTemplate(Request.get(target).bytesFor(endpoint), ByteBuffer.allocate(0));
  }

  /** Returns the same buffers each time, rewound. */
  ByteBuffer[] forKey(int key) {
    int rest = key;
    for (int digit = 0; digit < DIGITS; digit++) {
      head.put(lastDigit - digit, (byte) ('0' + rest % 10));
      rest /= 10;
    }
    head.rewind();
    value.rewind();
    return both;
  }

  /** A redirect names the key, which would make each error a kind of its own. */
  static String withoutKey(String error) {
    return error.replaceAll("bench-[0-9]{" + DIGITS + "}", "bench-N");
  }

  private static String target(BenchPlan.Load load) {
    return KeyTarget.of(load.keyspace(), KEY.getBytes(StandardCharsets.US_ASCII));
  }
}
