package dev.kvorum.kvnode.cli.console;

import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How {@code kv console} starts. */
@Timeout(600)
class ConsoleTest {

  private static final String STATUS = response(200, "{\"nodeId\":\"1\"}");
  private static final String PAGE = response(200, "<!doctype html>");

  @TempDir private Path folder;

  @Test
  void aStartThatCannotWorkSaysWhy() throws IOException {
    assertTrue(errorAt(problem(401, "unauthenticated")).contains("KVORUM_TOKEN_FILE"));
    assertTrue(errorAt(PAGE).contains("not that of a Kvorum node"));
    assertTrue(errorAt("").contains("the connection was closed"));
    try (var refusing = new Socket()) {
      refusing.bind(new InetSocketAddress("127.0.0.1", 0));
      String error = error(3, "--admin", "127.0.0.1:" + refusing.getLocalPort());
      assertTrue(error.contains("no node can be reached") && error.contains("--admin"), error);
    }
  }

  @Test
  void aPortMustBeFreeAndInRange() throws IOException {
    try (var node = new ScriptedServer(STATUS)) {
      assertTrue(error(2, "--admin", node.url(), "--port", "65536").contains("1 to 65535"));
      String taken = "" + URI.create(node.url()).getPort();
      assertTrue(error(3, "--admin", node.url(), "--port", taken).contains("another --port"));
    }
  }

  @Test
  void theBrowserGetsTheSecretInAPrivateFile() throws Exception {
    Path arguments = folder.resolve("arguments");
    assertEquals(0, new ProcessBuilder("mkfifo", arguments.toString()).start().waitFor());
    for (String opener : List.of("xdg-open", "open")) {
      Path script = folder.resolve(opener);
      Files.writeString(script, "#!/bin/sh\necho \"$@\" >'" + arguments + "'\n");
      assertTrue(script.toFile().setExecutable(true));
    }
    Typed desktop =
        Typed.with("PATH", folder.toString()).and("DISPLAY", ":0").and("KV_OUT_IS_SCREEN", "1");

    new BrowserLauncher(desktop.terminal()).open("http://127.0.0.1:1/console/#secret=0a1b");

    String given = Files.readString(arguments).strip();
    assertFalse(given.contains("secret"), given);
    Path page = Path.of(given);
    assertTrue(Files.readString(page).contains("url=http://127.0.0.1:1/console/#secret=0a1b"));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(page)));
  }

  private static String errorAt(String... answers) throws IOException {
    try (var node = new ScriptedServer(answers)) {
      return error(3, "--admin", node.url());
    }
  }

  private static String error(int exitCode, String... options) {
    Typed typed = new Typed();
    assertEquals(
        exitCode, typed.run(("console " + String.join(" ", options)).split(" ")), typed::err);
    assertEquals("", typed.out());
    return typed.err();
  }
}
