package dev.kvorum.kvnode.tracing;

import static dev.kvorum.kvnode.Utf8.text;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;

/** Takes spans by OTLP over HTTP on loopback, and decodes their protobuf. */
public final class MockCollector implements AutoCloseable {

  /**
   * @param kind 1 is internal, 2 is a server's
   * @param attributes those with text
   */
  public record Span(
      String traceId,
      String id,
      String parentId,
      String name,
      int kind,
      long startNanos,
      long endNanos,
      Map<String, String> attributes) {}

  /** All bodies so far, byte for byte. */
  public final List<String> received = new CopyOnWriteArrayList<>();

  volatile int status = 200;

  private final HttpServer server;
  private final BlockingQueue<Span> spans = new LinkedBlockingQueue<>();

  public MockCollector() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/v1/traces", this::take);
    server.start();
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/v1/traces");
  }

  /** Waits for the next span. Those of a request's stages come before its own. */
  public Span next() throws InterruptedException {
    return spans.take();
  }

  private void take(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    received.add(new String(body, StandardCharsets.ISO_8859_1));
    int answer = status;
    if (answer == 200) {
      fields(body, 1).stream()
          .flatMap(ofResource -> fields(ofResource, 2).stream())
          .flatMap(ofScope -> fields(ofScope, 2).stream())
          .forEach(span -> spans.add(span(span)));
    }
    exchange.sendResponseHeaders(answer, -1);
    exchange.close();
  }

  private static Span span(byte[] span) {
    Map<String, String> attributes = new TreeMap<>();
    for (byte[] pair : fields(span, 9)) {
      fields(field(pair, 2), 1).forEach(value -> attributes.put(text(field(pair, 1)), text(value)));
    }
    HexFormat hex = HexFormat.of();
    return new Span(
        hex.formatHex(field(span, 1)),
        hex.formatHex(field(span, 2)),
        hex.formatHex(field(span, 4)),
        text(field(span, 5)),
        field(span, 6)[0],
        ByteBuffer.wrap(field(span, 7)).order(ByteOrder.LITTLE_ENDIAN).getLong(),
        ByteBuffer.wrap(field(span, 8)).order(ByteOrder.LITTLE_ENDIAN).getLong(),
        attributes);
  }

  private static byte[] field(byte[] message, int number) {
    return fields(message, number).stream().findFirst().orElse(new byte[0]);
  }

  /** Of a varint, only the lowest byte. */
  private static List<byte[]> fields(byte[] message, int number) {
    List<byte[]> found = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(message); in.hasRemaining(); ) {
      int tag = varint(in);
      byte[] value =
          switch (tag & 7) {
            case 0 -> new byte[] {(byte) varint(in)};
            case 1 -> bytes(in, Long.BYTES);
            case 2 -> bytes(in, varint(in));
            default -> bytes(in, Integer.BYTES);
          };
      if ((tag >> 3) == number) {
        found.add(value);
      }
    }
    return found;
  }

  private static byte[] bytes(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static int varint(ByteBuffer in) {
    byte first = in.get();
    return first >= 0 ? first : (first & 0x7f) | (varint(in) << 7);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
