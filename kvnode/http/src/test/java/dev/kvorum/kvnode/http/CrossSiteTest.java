package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.access.AllowedSites;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpSecurity;
import dev.kvorum.kvnode.http.metrics.Metrics;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which web pages may call the ports, and the headers that browsers need for that. */
class CrossSiteTest {

  private static final String APP = "https://app.example";
  private static final String PREFLIGHT = "Access-Control-Request-Method: PUT";

  private final FakeStore store = new FakeStore();
  private Optional<HttpServers> servers = Optional.empty();

  @AfterEach
  void close() {
    servers.ifPresent(HttpServers::close);
  }

  private void start(List<String> hosts, List<String> origins) {
    start(hosts, origins, HttpLimits.Concurrency.DEFAULT);
  }

  private void start(List<String> hosts, List<String> origins, HttpLimits.Concurrency requests) {
    var node = new FakeNode();
    var cluster = new FakeCluster();
    HttpLimits usual = HttpLimits.DEFAULT;
    var limits =
        new HttpLimits(
            usual.keyBytesMax(),
            usual.valueBytesMax(),
            usual.scanRowsMax(),
            requests,
            usual.timeouts());
    var options =
        new HttpOptions(
            "127.0.0.1",
            0,
            0,
            new AllowedSites(hosts, origins),
            limits,
            HttpSecurity.OPEN,
            HeapBudget.ofThisJvm());
    servers =
        Optional.of(
            HttpServers.start(
                options, store, node, cluster.control, new Metrics(node, cluster.control)));
  }

  private Response client(String request, String... headers) throws IOException {
    return send(servers.orElseThrow().clientPort(), request, headers);
  }

  private Response admin(String request, String... headers) throws IOException {
    return send(servers.orElseThrow().adminPort(), request, headers);
  }

  private static Response send(int port, String request, String... headers) throws IOException {
    try (var connection = new RawConnection(port)) {
      String head = request + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
      connection.send(RawConnection.latin1(head));
      return connection.read();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        // other clients than browsers
        "Host: 127.0.0.1:9081   |                                                     | 200",
        "Host: demo-0.demo:9080 |                                                     | 200",
        // browsers over plain HTTP to another machine
        "Host: node:9080        | Origin: http://node:9080                            | 200",
        "Host: NODE:80          | Origin: http://node                                 | 200",
        "Host: kv.example       | Origin: https://kv.example                          | 200",
        "Host: node:9080        | Origin: http://node:3000                            | 403",
        "Host: node:9080        | Origin: http://node                                 | 403",
        "Host: node:9080        | Origin: https://evil.example                        | 403",
        "Host: node:9080        | Origin: null                                        | 403",
        // browsers over HTTPS or loopback, also by a forwarded port or a proxy that changes Host
        "Host: localhost:12345  | Origin: http://localhost:12345;Sec-Fetch-Site: same-origin | 200",
        "Host: 10.0.0.7:9080    | Origin: https://kv.example;Sec-Fetch-Site: same-origin | 200",
        "Host: localhost:9081   | Origin: null;Sec-Fetch-Site: cross-site             | 403",
        "Host: localhost:9081   | Origin: http://localhost:3000;Sec-Fetch-Site: same-site | 403",
        "Host: localhost:9081   | Sec-Fetch-Site: none;Sec-Fetch-Mode: navigate       | 200",
        "Host: localhost:9081   | Sec-Fetch-Site: cross-site;Sec-Fetch-Mode: navigate | 200",
        "Host: localhost:9081   | Sec-Fetch-Site: cross-site;Sec-Fetch-Mode: no-cors  | 403"
      })
  void theAdminPortIsForPagesOfItsOwn(String host, String headers, int status) throws IOException {
    start(List.of("localhost", "node", "kv.example", "demo-0.demo"), List.of());
    String all = headers == null ? host : host + ";" + headers;
    Response answer = admin("GET /admin/status", all.split(";"));
    assertEquals(status, answer.status(), answer::text);
    assertEquals(status == 403, answer.text().contains("urn:kvorum:problem:cross-site"));
    assertEquals("", answer.header("access-control-allow-origin"));
    assertEquals(status, admin("POST /admin/nodes/1/drain", all.split(";")).status());
  }

  /** The test connects from loopback, as a forwarded port does. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET /kv/default/a          | Host: rebound.example                               | 403",
        "GET /admin/comparison      | Host: rebound.example                               | 403",
        "GET /kv/default            | Host: localhost.rebound.example:9080                | 403",
        "GET /kv/default/a          | Host: rebound.example;Origin: https://app.example   | 403",
        "GET /kv/default/a          | Host: LocalHost:9080                                | 404",
        "GET /kv/default/a          | Host: 127.0.0.1:9080                                | 404",
        "GET /kv/default/a          | Host: [::1]:9080                                    | 404",
        "GET /kv/default/a          | Host: localhost;Origin: https://other.example       | 403",
        "POST /admin/nodes/1/drain  | Host: rebound.example;Origin: http://rebound.example | 403",
        "POST /admin/nodes/1/drain  | Host: localhost:9080;Origin: http://localhost:9080  | 200",
        "POST /admin/nodes/1/drain  | Host: demo-0.demo;Origin: https://app.example       | 200",
        "POST /admin/nodes/1/drain  | Host: demo-0.demo                                   | 200",
        "GET /health/live           | Host: demo-0.demo                                   | 200"
      })
  void aForwardedAdminPortIsClosedToOtherNames(String request, String headers, int status)
      throws IOException {
    start(List.of(), List.of(APP));
    Response answer = admin(request, headers.split(";"));
    assertEquals(status, answer.status(), answer::text);
    assertEquals(status == 403, answer.text().contains("urn:kvorum:problem:cross-site"));
  }

  @Test
  void aProxyOnTheSameMachineNamesItsHost() throws IOException {
    start(List.of("kv.example"), List.of());
    assertEquals(404, admin("GET /kv/default/a", "Host: kv.example").status());
  }

  @Test
  void theClientPortIsForAllWhereNoHostsAreNamed() throws IOException {
    start(List.of(), List.of());
    Response answer = client("GET /kv/default/a", "Host: any.example", "Origin: " + APP);
    assertEquals(404, answer.status());
    assertFalse(answer.headers().containsKey("access-control-allow-origin"));
    assertFalse(answer.headers().containsKey("vary"));
    assertEquals(
        204, client("OPTIONS /kv/default/a", "Host: x", "Origin: " + APP, PREFLIGHT).status());
  }

  /** The page has pointed its own name at the node, so its browser asks for no permission. */
  @ParameterizedTest
  @ValueSource(strings = {"PUT /kv/default/a", "DELETE /kv/default/a", "POST /kv/default"})
  void noPageWritesThroughANameThatNobodyAllowed(String write) throws IOException {
    start(List.of(), List.of("http://named.example"));
    assertEquals(403, client(write, "Host: a.example", "Origin: http://a.example").status());
    assertEquals(403, client(write, "Host: a.example", "Origin: null").status());
    for (String host : List.of("10.0.0.7:8080", "localhost:8080", "named.example")) {
      assertEquals(2, client("PUT /kv/default/a", "Host: a.example").status() / 100);
      assertEquals(2, client(write, "Host: " + host, "Origin: http://" + host).status() / 100);
    }
    close();
    start(List.of(), List.of());
    assertEquals(403, client(write, "Host: a.example", "Origin: http://a.example").status());
  }

  /** Browsers send a form's POST without asking first: any page could write. */
  @Test
  void noPageOfAnotherOriginSendsABatch() throws IOException {
    start(List.of(), List.of());
    String batch = "POST /kv/default";
    String host = "Host: kv.example";
    assertEquals(403, client(batch, host, "Origin: " + APP).status());
    assertEquals(403, client(batch, host, "Origin: null", "Sec-Fetch-Site: cross-site").status());
    assertEquals(200, client(batch, host, "Origin: https://kv.example").status());
    assertEquals(200, client(batch, host).status());
    close();
    start(List.of(), List.of(APP));
    assertEquals(200, client(batch, host, "Origin: " + APP).status());
    assertEquals(403, client(batch, host, "Origin: https://evil.example").status());
    close();
    start(List.of(), List.of("*"));
    assertEquals(200, client(batch, host, "Origin: https://any.example").status());
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:8081, 404",
    "LocalHost, 404",
    "127.0.0.1:8081, 404",
    "10.1.2.3, 404",
    "[::1]:8081, 404",
    "my_host, 404",
    "evil.example:8081, 403",
    "127.0.0.1.evil.example, 403",
    "localhost.evil.example, 403"
  })
  void aNodeWithNamesAnswersToNoOther(String host, int status) throws IOException {
    start(List.of("localhost", "my_host"), List.of());
    for (String site : List.of("X: y", "Sec-Fetch-Site: same-origin")) {
      assertEquals(status, client("GET /kv/default/a", "Host: " + host, site).status());
      assertEquals(status, admin("GET /nowhere", "Host: " + host, site).status());
    }
  }

  @Test
  void aNodeWithNamesChecksOriginsOfClientsToo() throws IOException {
    start(List.of("localhost"), List.of());
    String host = "Host: localhost:8081";
    assertEquals(403, client("GET /kv/default/a", host, "Origin: https://evil.example").status());
    assertEquals(404, client("GET /kv/default/a", host, "Origin: http://localhost:8081").status());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "localhost"})
  void pagesOfAllowedOriginsReadAnswers(String hosts) throws IOException {
    start(hosts.isEmpty() ? List.of() : List.of(hosts), List.of(APP + ":443", "http://b:3000"));
    String origin = "Origin: " + APP;
    for (Response answer :
        List.of(
            client("GET /kv/default/a", "Host: localhost", origin, "Sec-Fetch-Site: cross-site"),
            client("GET /kv/default/a?x=1", "Host: localhost", origin),
            admin("GET /admin/status", "Host: localhost", origin))) {
      assertTrue(answer.status() != 403, answer::text);
      assertEquals(APP, answer.header("access-control-allow-origin"));
      assertEquals("Origin", answer.header("vary"));
      for (String exposed :
          List.of(
              "ETag", "Kvorum-Outcome", "Kvorum-Staleness-Ms", "Kvorum-Ttl-Ms", "Server-Timing")) {
        assertTrue(answer.header("access-control-expose-headers").contains(exposed), exposed);
      }
    }
  }

  @Test
  void cachesAreToldThatAnswersDependOnTheOrigin() throws IOException {
    start(List.of(), List.of(APP));
    assertEquals("Origin", client("GET /kv/default/a", "Host: x").header("vary"));
    assertEquals("Origin", client("GET /kv/default/a?x=1", "Host: x").header("vary"));
    Response other = client("GET /kv/default/a", "Host: x", "Origin: https://evil.example");
    assertEquals(404, other.status());
    assertEquals("Origin", other.header("vary"));
    assertEquals("", other.header("access-control-allow-origin"));
  }

  @Test
  void aPreflightAllowsWhatThePageAsksFor() throws IOException {
    start(List.of("localhost"), List.of(APP));
    String asked = "Access-Control-Request-Headers: if-match,idempotency-key,traceparent";
    for (String path : List.of("/kv/default/a", "/kv/default", "/nowhere")) {
      Response answer =
          client("OPTIONS " + path, "Host: localhost", "Origin: " + APP, PREFLIGHT, asked);
      assertEquals(204, answer.status(), answer::text);
      assertEquals(APP, answer.header("access-control-allow-origin"));
      assertEquals(
          "GET, HEAD, PUT, POST, PATCH, DELETE", answer.header("access-control-allow-methods"));
      assertEquals(
          "if-match,idempotency-key,traceparent", answer.header("access-control-allow-headers"));
    }
    Response other =
        client(
            "OPTIONS /kv/default/a", "Host: localhost", "Origin: https://evil.example", PREFLIGHT);
    assertEquals(403, other.status());
    assertFalse(other.headers().containsKey("access-control-allow-origin"));
  }

  @Test
  void internalErrorsCarryCorsHeaders() throws IOException {
    start(List.of(), List.of(APP));
    IllegalStateException fault = new IllegalStateException("a fault");
    store.writes =
        Optional.of(
            () -> {
              throw fault;
            });
    store.reads =
        Optional.of(
            () -> {
              throw fault;
            });
    for (String method : List.of("GET", "DELETE")) {
      Response answer = client(method + " /kv/default/a", "Host: x", "Origin: " + APP);
      assertEquals(500, answer.status());
      assertEquals(method.equals("GET") ? "" : "unknown", answer.header("kvorum-outcome"));
      assertEquals(APP, answer.header("access-control-allow-origin"));
      assertEquals("Origin", answer.header("vary"));
    }
  }

  @Test
  void helidonRejectionsCarryCorsHeaders() throws IOException {
    start(List.of(), List.of(APP));
    Response answer =
        client(
            "PUT /kv/default/a",
            "Host: x",
            "Origin: " + APP,
            "Content-Encoding: gzip",
            "Content-Length: 1");
    assertEquals(400, answer.status(), answer::text);
    assertEquals(APP, answer.header("access-control-allow-origin"));
  }

  @Test
  void aPageLearnsThatTheNodeIsBusy() throws IOException {
    var none = new HttpLimits.Concurrency(100, 0, 1 << 20);
    start(List.of(), List.of(APP), none);
    Response answer = client("GET /kv/default/a", "Host: x", "Origin: " + APP);
    assertEquals(503, answer.status());
    assertEquals(APP, answer.header("access-control-allow-origin"));
  }

  @Test
  void everyPageMayReadAndWriteKeysButNoneAdministrateUnnamed() throws IOException {
    start(List.of("localhost"), List.of("*", "http://ops.example"));
    for (String origin : List.of(APP, "null")) {
      Response answer = client("GET /kv/default/a", "Host: localhost", "Origin: " + origin);
      assertEquals(404, answer.status());
      assertEquals(origin, answer.header("access-control-allow-origin"));
      assertEquals(
          403, admin("GET /admin/status", "Host: localhost", "Origin: " + origin).status());
    }
    assertEquals(
        200, admin("GET /admin/status", "Host: localhost", "Origin: http://ops.example").status());
  }
}
