package dev.kvorum.kvnode.cli.console;

import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.Credentials;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.ScriptedServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the proxy passes on, and to which node. */
@Timeout(600)
class LoopbackProxyTest {

  private static final String OK = response(200, "done");
  private static final String NO_ANSWER = "";

  private final List<AutoCloseable> opened = new ArrayList<>();

  /** The heads of the requests that all nodes have got. */
  private final List<String> received = new CopyOnWriteArrayList<>();

  private URI address;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void theNodeGetsTheTokenAndNeitherSecretNorCookie() throws IOException {
    start(node(response(200, "v", "ETag: \"7\"", "Server-Timing: total;dur=1", "Set-Cookie: a=b")));
    String answer =
        send("GET /kv/default/a%2F..?explain", secret(), "If-Match: \"7\"", "Cookie: other=1");
    String head = received.getFirst();
    assertTrue(head.startsWith("GET /kv/default/a%2F..?explain HTTP/1.1\r\n"), head);
    assertTrue(head.contains("Bearer kvt_real\r\n") && head.contains("If-Match: \"7\""), head);
    assertFalse(head.contains(secret()) || head.contains("other=1"), head);
    for (String part :
        List.of("etag: \"7\"", "server-timing: total;dur=1", "nosniff", "\r\n\r\nv")) {
      assertTrue(answer.contains(part), answer);
    }
    assertFalse(answer.contains("kvt_real") || answer.contains("cookie"), answer);
  }

  @ParameterizedTest
  @CsvSource({
    "GET /admin/status, 401",
    "HEAD /kv/default/a, 401",
    "PUT /kv/default/a, 401",
    "OPTIONS /kv/default/a, 401",
    "POST /console/, 404",
    "GET /console/../admin/users, 404",
    "GET /console/%2e%2e/admin/users, 404",
    "GET /metrics, 404",
    "GET /, 404"
  })
  void withoutTheSecretOnlyFilesArePassedOn(String request, int status) throws IOException {
    start(node(OK));
    for (String header : List.of("X: y", "Authorization: Bearer kvt_real", secret() + "0")) {
      assertEquals(status, status(send(request, header)));
    }
    assertEquals(List.of(), received);
    assertEquals(200, status(send("GET /console/")));
    assertEquals(200, status(send("GET /console/0a1b/lit-html/lit-html.js")));
  }

  @Test
  void theSecretOpensNoOtherPathHostOrMethod() throws IOException {
    start(node(OK));
    assertEquals(404, status(send("GET /metrics", secret())));
    assertEquals(405, status(send("TRACE /admin/status", secret())));
    assertEquals(400, status(send("GET /kv/default/a", secret(), "If-Match: \u00e4")));
    for (String request : List.of("GET /console/", "GET /admin/status")) {
      assertEquals(403, status(finish(begin("localhost.other.example", request, secret()))));
    }
    assertEquals(List.of(), received);
  }

  @Test
  void eachStartHasAnotherSecret() throws IOException {
    start(node(OK));
    String first = address.getFragment();
    start(node(OK));
    assertTrue(first.matches("secret=[0-9a-f]{32}"), first);
    assertNotEquals(first, address.getFragment());
  }

  @Test
  void aBodyThatIsTooLargeReachesNoNode() throws IOException {
    start(node(OK));
    int bytes = Relay.BODY_BYTES_MAX + 1;
    Socket put = begin("localhost", "PUT /kv/default/a", secret(), "Content-Length: " + bytes);
    put.getOutputStream().write(new byte[bytes]);
    assertEquals(413, status(finish(put)));
    assertEquals(List.of(), received);
  }

  @Test
  void aReadGoesOnToTheNextNodeAndLaterRequestsBeginThere() throws IOException {
    start(down(), node(NO_ANSWER), node(problem(503, "not-ready")), node(OK));
    assertEquals(200, status(send("GET /admin/overview?since=1", secret())));
    assertEquals(3, received.size());
    assertEquals(200, status(send("POST /admin/comparison", secret())));
    assertEquals(4, received.size());
  }

  @Test
  void aReadLeavesANodeThatHangs() throws IOException {
    start(Duration.ofSeconds(1), url(listening()), node(OK));
    while (status(send("GET /admin/overview", secret())) != 200) {
      Thread.onSpinWait(); // a slow machine has let the second node miss the timeout, too
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT /kv/default/a", "DELETE /kv/default/a", "POST /admin/comparison"})
  void aChangeWithoutAnAnswerIsNeverRepeated(String request) throws IOException {
    start(down(), node(NO_ANSWER), node(OK));
    String answer = send(request, secret());
    assertEquals(504, status(answer));
    assertTrue(answer.contains("kvorum-outcome: unknown"), answer);
    assertEquals(1, received.size());
    assertEquals(200, status(send(request, secret())));
  }

  @Test
  void withoutANodeNothingWasSent() throws IOException {
    start(down(), down());
    String answer = send("PUT /kv/default/a", secret());
    assertEquals(503, status(answer));
    assertTrue(answer.contains("problem:no-node") && answer.contains("nothing was sent"), answer);
  }

  @Test
  void theRefusalOfANodeIsShownIfNoOtherDoesBetter() throws IOException {
    start(node(problem(503, "not-ready")), down());
    assertTrue(send("GET /admin/overview", secret()).contains("problem:not-ready"));
  }

  @Test
  void aBodyThatIsCutOffStaysIncomplete() throws IOException {
    start(node("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nrow\r\n"));
    String answer = send("POST /kv/default", secret());
    assertEquals(200, status(answer));
    assertFalse(answer.endsWith("0\r\n\r\n"), answer);
  }

  @Test
  void readsShareAConnectionAndAChangeGetsItsOwn() throws IOException {
    ServerSocket node = listening();
    start(url(node));
    Socket browser = begin("localhost", "GET /admin/overview", secret());
    Socket kept = accept(node);
    answer(kept, browser);
    answer(kept, begin("localhost", "GET /admin/overview", secret()));
    browser = begin("localhost", "POST /admin/comparison", secret());
    answer(accept(node), browser);
  }

  @Test
  void requestsBeyondTheLimitAreRefused() throws IOException {
    ServerSocket node = listening();
    start(url(node));
    for (int held = 0; held < LoopbackProxy.IN_FLIGHT_MAX; held++) {
      begin("localhost", "GET /admin/overview", secret());
      accept(node);
    }
    assertTrue(send("GET /admin/overview", secret()).contains("problem:busy"));
  }

  private void start(String... urls) throws IOException {
    start(Duration.ofMinutes(1), urls);
  }

  private void start(Duration timeout, String... urls) throws IOException {
    var token = new Credentials(Optional.empty(), Optional.of(() -> "kvt_real"));
    List<Endpoint> nodes = Stream.of(urls).map(url -> Endpoint.parse(url).with(token)).toList();
    var proxy = keep(new LoopbackProxy(0, keep(new Upstream(nodes, timeout))));
    address = URI.create(proxy.address());
  }

  private String node(String answer) throws IOException {
    return keep(new ScriptedServer(
            0,
            head -> {
              received.add(head);
              return answer;
            }))
        .url();
  }

  /** A port that is ours, and refuses connections. */
  private String down() throws IOException {
    Socket bound = keep(new Socket());
    bound.bind(new InetSocketAddress("127.0.0.1", 0));
    return "127.0.0.1:" + bound.getLocalPort();
  }

  private ServerSocket listening() throws IOException {
    return keep(new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1")));
  }

  private static String url(ServerSocket node) {
    return "127.0.0.1:" + node.getLocalPort();
  }

  private Socket accept(ServerSocket node) throws IOException {
    return keep(node.accept());
  }

  private static void answer(Socket node, Socket browser) throws IOException {
    ScriptedServer.readHead(node.getInputStream());
    node.getOutputStream()
        .write("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nx".getBytes(ISO_8859_1));
    assertEquals(200, status(finish(browser)));
  }

  private String secret() {
    return "Authorization: Bearer " + address.getFragment().substring("secret=".length());
  }

  private String send(String request, String... headers) throws IOException {
    return finish(begin(address.getAuthority(), request, headers));
  }

  private Socket begin(String host, String request, String... headers) throws IOException {
    var head = new StringBuilder(request + " HTTP/1.1\r\nConnection: close\r\nHost: " + host);
    Stream.of(headers).forEach(header -> head.append("\r\n").append(header));
    Socket browser = keep(new Socket(address.getHost(), address.getPort()));
    browser.getOutputStream().write((head + "\r\n\r\n").getBytes(ISO_8859_1));
    return browser;
  }

  /** The whole response, in lower case. */
  private static String finish(Socket browser) throws IOException {
    return new String(browser.getInputStream().readAllBytes(), ISO_8859_1).toLowerCase(Locale.ROOT);
  }

  private static int status(String response) {
    return Integer.parseInt(response.split(" ", 3)[1]);
  }

  private <T extends AutoCloseable> T keep(T resource) {
    opened.add(resource);
    return resource;
  }
}
