package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.Json;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusedBodiesTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();

  @ParameterizedTest
  @CsvSource({
    "POST /kv/default, 8388608",
    "POST /kv/default?atomic=true, 1048576",
    "PUT /kv/default/a, 1048576",
    "DELETE /kv/default/a, 1048576",
    "PUT /admin/keyspaces/a, 4096",
    "PUT /admin/users/a, 32768"
  })
  void aClientThatSendsTooMuchBeforeItReadsGets413(String request, int limit) throws IOException {
    int port =
        request.contains("/admin") ? SERVERS.servers.adminPort() : SERVERS.servers.clientPort();
    for (int length : new int[] {limit + 1, 2 * limit}) {
      for (String persistence : List.of("keep-alive", "close")) {
        String head = request + " HTTP/1.1\r\nConnection: " + persistence;
        assertTooLarge(limit, RawConnection.once(port, head, new byte[length]));
        try (var connection = new RawConnection(port)) {
          connection.send(
              RawConnection.latin1(
                  "%s\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n"
                      .formatted(head, length)),
              new byte[length],
              RawConnection.latin1("\r\n0\r\n\r\n"));
          assertTooLarge(limit, connection.read());
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "keyspaces/a | {\"shards\":1,\"shards\":2} | 'shards' is given twice",
        "keyspaces/a | {\"shards\":1}{\"shards\":2} | more than one value",
        "users/a | {\"grants\":[{\"prefix\":\"a/\",\"prefix\":\"\"}]} | 'prefix' is given twice"
      })
  void anAmbiguousBodyIsRefused(String path, String body, String reason) throws IOException {
    SERVERS.admin("PUT /admin/" + path, body).assertSays(400, reason);
  }

  @Test
  void aMemberMayBeRepeatedWithTheSameValue() {
    assertEquals(
        "{\"a\":[{\"b\":1}]}",
        Json.parse(RawConnection.latin1("{\"a\":[{\"b\":1}],\"a\":[ {\"b\":1} ]}")).toString());
  }

  private static void assertTooLarge(int limit, Response response) {
    response.assertSays(413, "at most " + limit);
  }
}
