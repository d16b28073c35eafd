package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Random pipelined requests of HTTP/1.0 and 1.1, sent in random pieces. Their bodies, plain and
 * chunked, look like requests. Each request gets the same response as if it were sent alone.
 */
class PipelinedRequestsTest {

  private static final int CONNECTIONS = 200;

  /** A request, and the response that a model of the store expects. */
  private record Exchanged(String request, String answer) {}

  @Test
  void areAnsweredOneByOne() throws IOException {
    try (var servers = new TestServers()) {
      for (int seed = 0; seed < CONNECTIONS; seed++) {
        servers.store.rows.clear();
        Map<String, String> model = new TreeMap<>();
        List<Exchanged> all = exchanges(new Random(seed), model);
        try (var connection = servers.connect()) {
          sendInPieces(connection, all, new Random(seed));
          for (Exchanged each : all) {
            Response answer = connection.read();
            assertEquals(
                each.answer(),
                answer.status() + " " + (answer.status() == 200 ? answer.text() : ""),
                "seed " + seed + " " + each.request());
          }
          assertTrue(connection.atEnd());
        }
        assertEquals(model, stored(servers), "seed " + seed);
      }
    }
  }

  private static Map<String, String> stored(TestServers servers) {
    return servers.store.rows.entrySet().stream()
        .collect(
            Collectors.toMap(
                row -> new String(row.getKey(), StandardCharsets.ISO_8859_1),
                row -> new String(row.getValue().value(), StandardCharsets.ISO_8859_1),
                (one, _) -> one,
                TreeMap::new));
  }

  private static void sendInPieces(RawConnection connection, List<Exchanged> all, Random random)
      throws IOException {
    byte[] bytes =
        RawConnection.latin1(all.stream().map(Exchanged::request).collect(Collectors.joining()));
    int longest = 1 + random.nextInt(bytes.length);
    for (int from = 0; from < bytes.length; ) {
      int to = Math.min(bytes.length, from + 1 + random.nextInt(longest));
      connection.send(Arrays.copyOfRange(bytes, from, to));
      from = to;
    }
  }

  private static List<Exchanged> exchanges(Random random, Map<String, String> model) {
    List<Exchanged> all = new ArrayList<>();
    for (int left = random.nextInt(8); left >= 0; left--) {
      all.add(exchange(random, model, left == 0));
    }
    return all;
  }

  private static Exchanged exchange(Random random, Map<String, String> model, boolean last) {
    String key = String.valueOf((char) ('a' + random.nextInt(3)));
    boolean http10 = random.nextInt(3) == 0;
    String kept = last ? "Connection: close\r\n" : http10 ? "Connection: keep-alive\r\n" : "";
    String head =
        " /kv/default/" + key + (http10 ? " HTTP/1.0\r\n" : " HTTP/1.1\r\nHost: x\r\n") + kept;
    return switch (random.nextInt(4)) {
      case 0 -> {
        String value = model.get(key);
        yield new Exchanged("GET" + head + "\r\n", value == null ? "404 " : "200 " + value);
      }
      case 1 ->
          new Exchanged("DELETE" + head + "\r\n", model.remove(key) == null ? "404 " : "204 ");
      default -> {
        String value = value(random);
        String before = model.put(key, value);
        String body = http10 || random.nextBoolean() ? whole(value) : chunked(random, value);
        yield new Exchanged("PUT" + head + body, before == null ? "201 " : "200 ");
      }
    };
  }

  private static String value(Random random) {
    String hidden = "PUT /kv/default/hidden HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nh";
    String text = "0\r\n\r\n" + hidden.repeat(1 + random.nextInt(3));
    return text.substring(random.nextInt(text.length()));
  }

  private static String whole(String value) {
    return "Content-Length: " + value.length() + "\r\n\r\n" + value;
  }

  private static String chunked(Random random, String value) {
    var body = new StringBuilder("Transfer-Encoding: chunked\r\n\r\n");
    for (int from = 0; from < value.length(); ) {
      int to = Math.min(value.length(), from + 1 + random.nextInt(50));
      body.append(Integer.toHexString(to - from))
          .append(random.nextInt(4) == 0 ? ";x=y\r\n" : "\r\n")
          .append(value, from, to)
          .append("\r\n");
      from = to;
    }
    return body.append(random.nextBoolean() ? "0\r\n\r\n" : "0\r\nA: b\r\n\r\n").toString();
  }
}
