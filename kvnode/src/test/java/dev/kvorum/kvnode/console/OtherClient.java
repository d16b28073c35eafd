package dev.kvorum.kvnode.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.process.OutOfTime;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Uses a keyspace beside the page. Keys and values have a character for each byte. */
record OtherClient(int port, String keyspace) {

  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  void put(String key, String value) {
    send("PUT", key, "", value);
  }

  Optional<String> get(String key) {
    return Optional.of(send("GET", key, "", ""))
        .filter(response -> response.statusCode() == 200)
        .map(HttpResponse::body);
  }

  void delete(String key) {
    send("DELETE", key, "", "");
  }

  /** Leaves the ETag as it is. */
  void setTtl(String key, String ttl) {
    send("PATCH", key, "&ttl=" + ttl, "");
  }

  /** To the nearest hour; empty for a key that doesn't expire. */
  Optional<Long> hoursLeft(String key) {
    var millis = send("GET", key, "", "").headers().firstValue("Kvorum-Ttl-Ms");
    return millis.map(text -> Math.round(Long.parseLong(text) / 3_600_000.0));
  }

  String etag(String key) {
    return send("GET", key, "", "").headers().firstValue("ETag").orElseThrow();
  }

  /** Writes the keys from {@code prefix + 1000} on, in one batch. */
  void fill(String prefix, int keys) {
    String lines =
        IntStream.range(1000, 1000 + keys)
            .mapToObj(number -> "{\"key\":\"%s%d\",\"value\":\"v\"}\n".formatted(prefix, number))
            .collect(Collectors.joining());
    assertTrue(send("POST", "", lines).body().contains("\"failed\":0"));
  }

  static String base64(String key) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(key.getBytes(ISO_8859_1));
  }

  private HttpResponse<String> send(String method, String key, String query, String body) {
    return send(method, "&key64=" + base64(key) + query, body);
  }

  private HttpResponse<String> send(String method, String query, String body) {
    String url = "http://127.0.0.1:%d/kv/%s?timeout=60s%s";
    var request =
        HttpRequest.newBuilder(URI.create(url.formatted(port, keyspace, query)))
            .method(method, BodyPublishers.ofString(body, ISO_8859_1));
    try {
      var response = HTTP.send(request.build(), BodyHandlers.ofString(ISO_8859_1));
      if (response.statusCode() == 503 || response.statusCode() == 504) {
        throw new OutOfTime(response.body());
      }
      assertTrue(
          response.statusCode() < 300 || response.body().contains("key-not-found"), response::body);
      return response;
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(method + " has failed", e);
    }
  }
}
