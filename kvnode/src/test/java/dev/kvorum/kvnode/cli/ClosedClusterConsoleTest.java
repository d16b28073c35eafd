package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.http.ClosedServers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv console} before ports with TLS and enforced access. */
@Timeout(600)
class ClosedClusterConsoleTest {

  private static final Grant ORDERS =
      new Grant("default", "orders/", List.of(Right.READ, Right.WRITE));

  @AutoClose private final HttpClient browser = HttpClient.newHttpClient();
  @AutoClose private ClosedServers servers;
  @TempDir private Path folder;
  private Thread console;
  private URI address;

  @BeforeEach
  void start() throws IOException {
    servers = new ClosedServers(folder, AccessMode.ENFORCED);
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (console != null) {
      console.interrupt();
      console.join();
    }
  }

  @Test
  void theBrowserHasTheRightsOfTheToken() throws Exception {
    open(holderOf(servers.user("ana", AdminLevel.VIEW, ORDERS)));

    HttpResponse<String> page = send("GET", "/console/", "");
    assertTrue(page.body().startsWith("<!doctype html>"), page::body);
    assertTrue(page.headers().firstValue("Content-Security-Policy").isPresent());
    assertEquals(200, send("GET", "/admin/cluster", "").statusCode());
    assertEquals(403, send("POST", "/admin/nodes/1/drain", "").statusCode());

    String largest = "x".repeat(1 << 20);
    assertEquals(201, send("PUT", "/kv/default/orders/1", largest).statusCode());
    assertEquals(largest, send("GET", "/kv/default/orders/1", "").body());
    assertTrue(send("HEAD", "/kv/default/orders/1", "").headers().firstValue("ETag").isPresent());
    assertTrue(send("GET", "/kv/default?prefix=orders/&values=false", "").body().contains("s/1"));
    assertEquals(204, send("DELETE", "/kv/default/orders/1", "").statusCode());
    assertEquals(403, send("GET", "/kv/default/other", "").statusCode());
  }

  @Test
  void aUserWithoutAdminRightsIsWarnedAndGetsItsKeys() throws Exception {
    Typed typed = holderOf(servers.user("app", AdminLevel.NONE, ORDERS));
    open(typed);
    assertTrue(typed.err().contains("User app has no admin rights"), typed::err);
    assertEquals(201, send("PUT", "/kv/default/orders/1", "paid").statusCode());
  }

  @Test
  void aWrongTokenPortOrNameIsAnErrorAtTheStart() throws IOException {
    Token known = servers.user("ana", AdminLevel.VIEW);
    assertFails(holderOf(Token.generate(new SplittableRandom())), "unknown to this cluster");
    assertFails(holderOf(known).and("KVORUM_ADMIN", servers.ports.adminUrl()), "the TLS port");
    assertFails(holderOf(known).and("KVORUM_TLS_NAME", "other.example"), "has other names");
  }

  private static void assertFails(Typed typed, String reason) {
    assertEquals(3, typed.run("console"));
    assertTrue(typed.err().contains(reason), typed::err);
  }

  private Typed holderOf(Token token) throws IOException {
    return Typed.with("KVORUM_ADMIN", "https://127.0.0.1:" + servers.adminTlsPort())
        .and("KVORUM_CA", servers.files.ca().toString())
        .and("KVORUM_TOKEN_FILE", "" + Files.writeString(folder.resolve("token"), token.text()));
  }

  private void open(Typed typed) throws IOException {
    var printed = new PipedInputStream();
    var out = new PrintStream(new PipedOutputStream(printed), true, StandardCharsets.UTF_8);
    CommandEnvironment usual = typed.terminal();
    var terminal = new CommandEnvironment(usual.in(), out, usual.err(), usual.environment());
    console =
        Thread.startVirtualThread(
            () -> {
              try (out) {
                Kv.run(new String[] {"console"}, terminal, Typed.NO_PROGRAM);
              }
            });
    String line =
        new BufferedReader(new InputStreamReader(printed, StandardCharsets.UTF_8)).readLine();
    assertTrue(line != null, typed::err);
    address = URI.create(line);
  }

  private HttpResponse<String> send(String method, String target, String body) throws Exception {
    return browser.send(
        HttpRequest.newBuilder(address.resolve(target))
            .header("Authorization", address.getFragment().replace("secret=", "Bearer "))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
