package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.kvnode.access.AllowedSites;
import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.auth.CrossSiteFilter;
import dev.kvorum.kvnode.http.common.AuditLog;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.usage.NodeUsage;
import io.helidon.http.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** RFC 9110 §8.6: a response without content has no length, which a cache would believe. */
class ContentLengthTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "GET /kv/default/a, 304",
    "HEAD /kv/default/a, 304",
    "OPTIONS /kv/default/a, 204",
    "OPTIONS /health/live, 204",
    "DELETE /kv/default/b, 204",
  })
  void anAnswerThatCanHaveNoContentHasNoLength(String request, int status) throws IOException {
    try (var servers = new TestServers();
        var connection = servers.connect()) {
      for (String key : new String[] {"a", "b"}) {
        servers.store.rows.put(RawConnection.latin1(key), new FakeStore.Row(new byte[3], 7));
      }
      String condition = status == 304 ? "\r\nIf-None-Match: \"7\"" : "";
      Response answer = connection.exchange(request + " HTTP/1.1" + condition, new byte[0]);
      assertEquals(status, answer.status());
      assertFalse(answer.headers().containsKey("content-length"), () -> "" + answer.headers());
      assertFalse(answer.headers().containsKey("transfer-encoding"));
      assertEquals(
          200, connection.exchange("GET /kv/default/a HTTP/1.1", new byte[0]).status(), "goes on");
    }
  }

  @Test
  void everyOtherAnswerHasOne() throws IOException {
    try (var servers = new TestServers();
        var connection = servers.connect()) {
      Response put = connection.exchange("PUT /kv/default/a HTTP/1.1", new byte[3]);
      assertEquals("0", put.header("content-length"));
      Response head = connection.exchange("HEAD /kv/default/a HTTP/1.1", new byte[0]);
      assertEquals("3", head.header("content-length"));
    }
  }

  @Test
  void theHeadOfAStreamSaysNothingOfItsLength() throws IOException {
    var stream = new HttpResponse.Streamed(Status.OK_200, List.of(), out -> out.write(new byte[9]));
    try (var servers = new TestServers()) {
      Listener listener =
          Listener.start(
              new Listener.ListenAddress(
                  "test", "127.0.0.1", 0, Integer.MAX_VALUE, Optional.empty()),
              CrossSiteFilter.ofClients(AllowedSites.DEFAULT, new AuditLog()),
              _ -> stream,
              Listener.Resources.of(
                  HttpOptions.onAnyPort(),
                  RequestMemory::ofClients,
                  new NodeUsage(Clock.SYSTEM, Optional::empty, Map::of)),
              servers.metrics);
      try (var connection = new RawConnection(listener.port())) {
        for (int i = 0; i < 2; i++) {
          Response head = connection.exchange("HEAD / HTTP/1.1", new byte[0]);
          assertFalse(head.headers().containsKey("content-length"));
          assertEquals(9, connection.exchange("GET / HTTP/1.1", new byte[0]).body().length);
        }
      } finally {
        listener.beginClose();
        listener.awaitClosed(Duration.ofSeconds(1));
      }
    }
  }
}
