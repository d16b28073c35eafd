package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Kvorum;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.http.ClosedServers;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The verbs against ports with TLS and enforced access. */
@Timeout(600)
class ClosedClusterVerbsTest {

  @TempDir private Path folder;
  @AutoClose private ClosedServers servers;

  @BeforeEach
  void start() throws IOException {
    servers = new ClosedServers(folder, AccessMode.ENFORCED);
  }

  private Typed stranger() {
    return Typed.with("KVORUM_ENDPOINTS", "https://127.0.0.1:" + servers.clientTlsPort())
        .and("KVORUM_ADMIN", "https://127.0.0.1:" + servers.adminTlsPort())
        .and("KVORUM_CA", servers.files.ca().toString());
  }

  private Typed administrator() {
    return stranger()
        .and("KVORUM_CERT", servers.files.certificate().toString())
        .and("KVORUM_KEY", servers.files.key().toString());
  }

  private Typed holderOf(String tokenFile) throws IOException {
    return stranger()
        .and("KVORUM_TOKEN_FILE", Files.writeString(folder.resolve("token"), tokenFile).toString());
  }

  /** Returns all that it has printed. */
  private static String run(int exitCode, Typed typed, String words) {
    assertEquals(exitCode, typed.run(words.split(" ")), typed::err);
    return typed.out() + typed.err();
  }

  private String tokenOfOrders() {
    run(
        0,
        administrator(),
        "users add orders --grant default:a:b/:read,write --grant default:bench-:write");
    Typed made = administrator();
    run(0, made, "tokens create orders --expires 90d --note CI");
    return made.out();
  }

  @Test
  void aUserDoesWhatItWasGrantedUntilItsTokenIsRevoked() throws IOException {
    String token = tokenOfOrders();
    String id = token.substring(4, 16);
    assertTrue(
        run(0, administrator(), "users list")
            .matches(
                "(?s).*orders +- +default:a:b/:read,write +"
                    + id
                    + " +20.*CI\n +default:bench-:write\n"));
    run(0, holderOf(token), "put a:b/1 x");
    assertEquals(
        "x",
        run(0, holderOf("\uFEFFAuthorization: Bearer " + token.strip() + "\r\n"), "get a:b/1"));
    assertTrue(run(3, holderOf(token), "scan").contains("has to stay within one prefix"));
    for (String verb : List.of("status", "nodes list", "users list", "keyspaces list")) {
      assertTrue(run(3, holderOf(token), verb).contains("User orders has no admin rights."), verb);
    }
    run(0, administrator(), "tokens revoke " + id);
    assertTrue(run(3, holderOf(token), "get a:b/1").contains("was revoked"));
    run(1, administrator(), "tokens revoke " + id);
    assertTrue(run(3, stranger(), "get a:b/1").contains("KVORUM_TOKEN_FILE"));
    assertTrue(
        run(0, administrator(), "users add orders").contains("replaces default:a:b/:read,write"));
    run(0, administrator(), "users remove orders");
    run(1, administrator(), "tokens create orders");
  }

  @Test
  void aRevocationNamesTheNodesThatHaveNotConfirmedIt() {
    String id = tokenOfOrders().substring(4, 16);
    servers.ports.cluster.silent = servers.ports.cluster.state().nodes().subList(2, 3);
    assertTrue(
        run(7, administrator(), "tokens revoke " + id)
            .contains("127.0.0.1:7083 (ordinal 2) has not confirmed it"));
    assertTrue(run(7, administrator(), "tokens revoke " + id).contains("127.0.0.1:7083"));
  }

  @Test
  void benchWritesLargeValuesOverTls() throws IOException {
    String said =
        run(
            0,
            holderOf(tokenOfOrders()),
            "bench fill --keys 20 --value 200000 --connections 2 --json");
    assertTrue(said.contains("\"count\":20") && said.contains("\"errors\":{}"), said);
  }

  @Test
  void aServerThatCannotBeVerifiedGetsNoRequestAndTheMessageSaysWhy() throws IOException {
    Path other = Files.writeString(folder.resolve("other.crt"), new TestCa("other").pem());
    for (String verb : List.of("get a", "status", "users list")) {
      assertTrue(
          run(3, administrator().and("KVORUM_CA", other.toString()), verb)
              .contains("KVORUM_CA names"),
          verb);
      assertTrue(
          run(3, administrator().and("KVORUM_TLS_NAME", "shop.example"), verb)
              .contains("has other names"),
          verb);
    }
    assertFalse(
        run(3, stranger().and("KVORUM_CA", other.toString()), "get a").contains("kv local"));
    run(1, administrator().and("KVORUM_TLS_NAME", TestCa.NAME), "get a");
    String plain = servers.ports.adminUrl();
    assertTrue(run(3, stranger(), "users list --admin " + plain).contains("needs https://"));
    assertTrue(
        run(3, stranger(), "users list --admin " + plain.replace("http", "https"))
            .contains("is this a port with TLS?"));
  }

  @Test
  void variablesOfAUsersSecretAreEnoughAndFilesComeFirst() throws IOException {
    String token = tokenOfOrders().strip();
    String ca = Files.readString(servers.files.ca());
    String endpoint = "https://127.0.0.1:" + servers.clientTlsPort();
    var secret = Map.of("KVORUM_ENDPOINTS", endpoint, "KVORUM_CA_PEM", ca, "KVORUM_TOKEN", token);

    run(
        0,
        Typed.with("KVORUM_ENDPOINTS", endpoint)
            .and("KVORUM_CA_PEM", ca)
            .and("KVORUM_TOKEN", token),
        "put a:b/1 paid");
    try (Kvorum client = Kvorum.builder().environment(secret).build()) {
      assertEquals("paid", client.keyspace("default").get("a:b/1").orElseThrow().text());
    }
    assertEquals(
        run(3, stranger(), "get a:b/1"),
        run(3, stranger().and("KVORUM_TOKEN", "any text"), "get a:b/1"));
    run(0, holderOf(token).and("KVORUM_TOKEN", "old").and("KVORUM_CA_PEM", "old"), "get a:b/1");
    String damaged =
        run(2, Typed.with("KVORUM_ENDPOINTS", endpoint).and("KVORUM_CA_PEM", "ca.crt"), "get a");
    assertTrue(damaged.contains("KVORUM_CA_PEM has no"), damaged);
  }

  @Test
  void mistakesWithCredentialsAreExplainedWithoutTheToken() throws IOException {
    String token = tokenOfOrders().strip();
    String said =
        run(2, holderOf(token.substring(0, 60)), "get a")
            + run(2, stranger().and("KVORUM_TOKEN_FILE", token), "get a")
            + run(2, stranger().and("KVORUM_TOKEN", token.substring(0, 60)), "get a")
            + run(2, stranger().and("KVORUM_CERT", "tls.crt"), "get a")
            + run(2, stranger().and("KVORUM_CA", "missing.crt"), "get a")
            + run(2, administrator(), "tokens revoke " + token)
            + run(2, administrator(), "status " + token)
            + run(2, administrator(), "users add ann --admin all")
            + run(2, administrator(), "users add ann --grant default:read");
    for (String part :
        List.of(
            "no whole token",
            "KVORUM_TOKEN has no whole token",
            "holds a token",
            "Set both",
            "missing.crt does not exist",
            "12 characters after",
            "--level all?",
            "KEYSPACE:PREFIX:RIGHTS")) {
      assertTrue(said.contains(part), part + " in " + said);
    }
    assertFalse(said.contains(token.substring(20, 40)), said);
  }
}
