package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.http.RawConnection.Response;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every response makes caches revalidate it before each use. */
class CachingTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();

  @BeforeAll
  static void fill() throws IOException {
    SERVERS.client("PUT /kv/default/a", "v");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET /kv/default/a               | 200",
        "HEAD /kv/default/a              | 200",
        "GET /kv/default/a;If-None-Match: * | 304",
        "GET /kv/default/b               | 404",
        "GET /kv/nowhere/b               | 404",
        "GET /kv/default/a?x=1           | 400",
        "POST /kv/default/a              | 405",
        "OPTIONS /kv/default/a           | 204",
        "PUT /kv/default/c               | 201",
        "PUT /kv/default/c               | 200",
        "PUT /kv/default/c;If-Match: \"99\" | 412",
        "DELETE /kv/default/c            | 204",
        "GET /kv/default                 | 200",
        "GET /kv/nowhere                 | 404",
        "GET /nowhere                    | 404",
        "GET /health/ready               | 200"
      })
  void everyAnswerIsToBeAskedForAgain(String request, int status) throws IOException {
    Response answer = SERVERS.client(request.replace(";", "\r\n"));
    assertEquals(status, answer.status(), answer::text);
    assertEquals("no-cache", answer.header("cache-control"));
  }

  @Test
  void soAreThoseOfTheAdminPort() throws IOException {
    for (String path : new String[] {"/admin/status", "/admin/cluster", "/metrics", "/health/x"}) {
      assertEquals("no-cache", SERVERS.admin("GET " + path).header("cache-control"), path);
    }
  }

  @Test
  void soAreThoseThatNoServiceGives() throws IOException {
    Response tooLong = SERVERS.client("GET /kv/default/" + "a".repeat(20_000));
    assertEquals(414, tooLong.status());
    assertEquals("no-cache", tooLong.header("cache-control"));
  }
}
