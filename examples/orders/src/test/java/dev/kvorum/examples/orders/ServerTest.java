package dev.kvorum.examples.orders;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.Kvorum;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Needs a cluster with the keyspace {@code orders}. */
@Tag("e2e")
class ServerTest {
  private final HttpClient http = HttpClient.newHttpClient();
  private final String run = UUID.randomUUID().toString().substring(0, 8);
  private int port;

  @Test
  void twentyBuyersGetOnlyWhatIsThere() throws Exception {
    try (Kvorum kvorum =
        Kvorum.builder().environment(System.getenv()).timeout(Duration.ofMinutes(1)).build()) {
      var server =
          Server.start(
              new Shop(kvorum.keyspace("orders")),
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      port = server.getAddress().getPort();
      try {
        buyAndCancel();
      } finally {
        server.stop(0);
      }
    }
  }

  private void buyAndCancel() {
    assertEquals("200 99", send("POST", "stock/@cup", "99").join());
    assertEquals("200 11", send("POST", "stock/@tea", "11").join());
    String items = "@cup @tea @tea";
    var orders = IntStream.range(0, 20).mapToObj(i -> send("PUT", "orders/@" + i, items)).toList();
    List<String> answers = orders.stream().map(CompletableFuture::join).toList();
    assertEquals(5, Collections.frequency(answers, "201 placed"), answers::toString);

    String order = "orders/@" + answers.indexOf("201 placed");
    assertEquals("200 placed", send("PUT", order, items).join());
    assertEquals("200 94", send("GET", "stock/@cup", "").join());
    assertEquals("200 cancelled", send("DELETE", order, "").join());
    assertEquals("404 no such order", send("DELETE", order, "").join());
    assertEquals("200 3", send("GET", "stock/@tea", "").join());
  }

  /** An {@code @} stands for the name of this run. */
  private CompletableFuture<String> send(String method, String path, String body) {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + port + "/" + path.replace("@", run)))
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace("@", run)));
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> response.statusCode() + " " + response.body().strip());
  }
}
