package dev.kvorum.kvnode.console;

import static dev.kvorum.kvnode.process.TlsProcessTest.succeeded;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.process.ProcessCluster;
import dev.kvorum.kvnode.process.TlsProcessTest;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Users with few rights, on a real node with TLS and enforced access. */
@Tag("browser")
class ClosedConsoleTest {

  private static final int ADMIN_PORT = FreePorts.first(1);
  private static final String ADMIN = "https://127.0.0.1:" + ADMIN_PORT;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path folder;

  @AutoClose private static ProcessCluster cluster;
  private static KeyFiles files;

  @RegisterExtension private final Browser browser = new Browser();
  private Thread kvConsole;

  @BeforeAll
  static void start() throws IOException {
    var ca = new TestCa("cluster");
    files = ca.write(folder.resolve("tls"), ca.issue());
    List<String> flags =
        List.of(
            "--access=enforced",
            "--tls-nodes=required",
            "--tls-cert=" + files.certificate(),
            "--tls-key=" + files.key(),
            "--tls-ca=" + files.ca(),
            "--tls-name=" + TestCa.NAME,
            "--client-tls-port=0",
            "--admin-tls-port=" + ADMIN_PORT);
    cluster = new ProcessCluster(folder, 1, "rocksdb", flags);
    cluster.awaitReady();
    succeeded(kv("keyspaces create carts --mode leaderless --shards 1"));
    succeeded(kv("put --endpoints " + ADMIN + " orders/17 paid"));
    succeeded(kv("put --endpoints " + ADMIN + " salaries/ada secret"));
  }

  @AfterEach
  void stopKvConsole() throws InterruptedException {
    if (kvConsole != null) {
      kvConsole.interrupt();
      kvConsole.join();
    }
  }

  @Test
  void aUserSignsInOverTlsAndIsLedToTheOnlyPrefixThatItMayUse() {
    browser.allowInLog("status of 40[13]");
    String token = tokenOf("clerk", "--level view --grant default:orders/:read,write");
    browser.open(ADMIN + "/console/#/keys");
    signIn("kvt_wrong");
    browser.awaitText("The token was refused");
    signIn(token);
    browser.awaitText("You may not list these keys");
    assertFalse(browser.text().contains("salaries"));
    browser.screenshots("keys-forbidden");

    browser.click("orders/ in default");
    browser.click("New key");
    browser.type("Key", "salaries/clerk");
    browser.awaitText("None of your grants allows writing this key.");
    browser.type("Key", "orders/18");
    browser.click("Create");
    browser.awaitText("2 keys");
  }

  @Test
  void aUserWithoutAnAdminLevelTypesTheKeyspaceAndLearnsThatItIsLeaderless() {
    browser.allowInLog("status of 40[013]");
    browser.open(ADMIN + "/console/#/keys");
    signIn(tokenOf("app", "--grant carts::read,write"));
    browser.awaitText("You may not see this");
    browser.await("keyspaces can't be listed", () -> browser.texts("select").isEmpty());
    browser.type("Keyspace", "carts\n");
    browser.awaitText("No keys yet");
    browser.click("New key");
    browser.type("Key", "ada");
    browser.click("Create");
    browser.awaitText("The last write wins");
    browser.click("Create");
    browser.awaitText("1 key");
  }

  @Test
  void throughKvConsoleAUserWhoMayOnlyLookSeesKeysAndIsOfferedNoChange() throws IOException {
    Typed typed = signedIn(tokenOf("viewer", "--level view --grant *::read"));
    kvConsole = Thread.ofPlatform().start(() -> typed.run("console", "--no-open"));
    ProcessCluster.await("kv console has started", () -> !typed.err().isEmpty());
    browser.open(succeeded(typed).strip());
    browser.awaitText("Admin level: view");

    browser.click("Keyspaces");
    assertDisabled("New keyspace", "Change carts", "Reshard default", "Drop carts");
    browser.click("default");
    browser.click("salaries/");
    browser.click("ada 6 B");
    browser.awaitText("secret");
    assertDisabled("New key", "Edit", "Delete", "Delete this folder");
  }

  @Test
  void theFileThatKvConsoleOpensLeadsTheBrowserIntoTheConsole(@TempDir Path desktop)
      throws IOException {
    Path opened = desktop.resolve("opened");
    for (String opener : List.of("xdg-open", "open")) {
      Path script = desktop.resolve(opener);
      Files.writeString(script, "#!/bin/sh\nprintf %s \"$1\" >'" + opened + "'\n");
      assertTrue(script.toFile().setExecutable(true));
    }
    Typed typed =
        signedIn(tokenOf("desk", "--level operate"))
            .and("PATH", desktop.toString())
            .and("DISPLAY", ":0")
            .and("KV_OUT_IS_SCREEN", "1");
    kvConsole = Thread.ofPlatform().start(() -> typed.run("console"));
    ProcessCluster.await("kv has started a browser", () -> opened.toFile().length() > 0);

    browser.open(Path.of(Files.readString(opened)).toUri().toString());

    browser.awaitText("Admin level: operate");
    assertFalse(browser.driver().getCurrentUrl().contains("secret"));
  }

  private static Typed signedIn(String token) throws IOException {
    return Typed.with("KVORUM_ADMIN", ADMIN)
        .and("KVORUM_CA", files.ca().toString())
        .and("KVORUM_TOKEN_FILE", Files.writeString(folder.resolve("token"), token).toString());
  }

  private void signIn(String token) {
    browser.type("Token", token);
    browser.click("Sign in");
  }

  private void assertDisabled(String... buttons) {
    for (String name : buttons) {
      assertEquals("true", browser.control(name).getDomAttribute("aria-disabled"), name);
    }
  }

  private static String tokenOf(String user, String rights) {
    succeeded(kv("users add " + user + " " + rights));
    return succeeded(kv("tokens create " + user)).strip();
  }

  private static Typed kv(String words) {
    return TlsProcessTest.administrator(files, ADMIN_PORT, words);
  }
}
