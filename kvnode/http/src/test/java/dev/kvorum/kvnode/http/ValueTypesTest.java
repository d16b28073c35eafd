package dev.kvorum.kvnode.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.Json;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A read may ask for a content type that no browser runs. */
class ValueTypesTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();
  private static final String VALUE = "<html>hello</html>";

  @BeforeAll
  static void fill() throws IOException {
    SERVERS.client("PUT /kv/default/a\r\nContent-Type: text/html", VALUE);
  }

  @ParameterizedTest
  @CsvSource({
    "application/json, application/json",
    "application%2Fjson, application/json",
    "application/octet-stream, application/octet-stream",
    "application/yaml, application/yaml",
    "text/plain, text/plain; charset=utf-8"
  })
  void onlyTheTypeChangesOnBothPorts(String asked, String given) throws IOException {
    for (String read :
        List.of("GET /kv/default/a?", "HEAD /kv/default/a?", "GET /kv/default?key64=YQ&")) {
      Response plain = SERVERS.client(read);
      String request = read + "type=" + asked;
      for (Response typed : List.of(SERVERS.client(request), SERVERS.admin(request))) {
        assertEquals(given, typed.header("content-type"));
        assertEquals("nosniff", typed.header("x-content-type-options"));
        assertEquals(read.startsWith("GET") ? VALUE : "", typed.text());
        for (String name : List.of("etag", "content-length", "cache-control")) {
          assertEquals(plain.header(name), typed.header(name));
        }
      }
    }
  }

  @Test
  void neitherTheWriteNorAcceptChoosesAType() throws IOException {
    Response response = SERVERS.client("GET /kv/default/a\r\nAccept: application/json");
    assertEquals("application/octet-stream", response.header("content-type"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "json",
        "text/html",
        "image/svg+xml",
        "application/xml",
        "text/javascript",
        "text/css",
        "application/pdf",
        "text/plain,text/html",
        "text/plain\r\nX: y"
      })
  void anotherTypeIsRefusedWithThoseOfTheOpenApiDocument(String type) throws IOException {
    Response response = read(type);
    response.assertSays(400, "one of " + String.join(", ", documented()) + ";");
  }

  @Test
  void aTypeWithOneMoreCharacterAnywhereIsRefused() throws IOException {
    var random = new SplittableRandom(1);
    for (String type : documented()) {
      for (int at = 0; at <= type.length(); at++) {
        String changed = new StringBuilder(type).insert(at, (char) random.nextInt(256)).toString();
        assertEquals(400, read(changed).status(), changed);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "GET /kv/default/b?type=text/plain, 404",
    "GET /kv/default/a?type=text/plain;If-Match: \"99\", 412",
    "GET /kv/default?type=text/plain, 400",
    "PUT /kv/default/b?type=text/plain, 400"
  })
  void problemsKeepTheirType(String request, int status) throws IOException {
    Response response = SERVERS.client(request.replace(";", "\r\n"));
    assertEquals(status, response.status());
    assertEquals("application/problem+json", response.header("content-type"));
  }

  @Test
  void anUnchangedValueIsNotSentAgain() throws IOException {
    String condition = "\r\nIf-None-Match: " + read("text/plain").header("etag");
    assertEquals(304, SERVERS.client("GET /kv/default/a?type=text/plain" + condition).status());
  }

  private static Response read(String type) throws IOException {
    return SERVERS.client("GET /kv/default/a?type=" + URLEncoder.encode(type, UTF_8));
  }

  private static List<String> documented() throws IOException {
    return Json.parse(SERVERS.client("GET /openapi.json").body())
        .requiredAt("/components/parameters/type/schema/enum")
        .valueStream()
        .map(JsonNode::asText)
        .toList();
  }
}
