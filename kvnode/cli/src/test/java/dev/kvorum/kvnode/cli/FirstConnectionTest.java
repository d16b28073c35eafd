package dev.kvorum.kvnode.cli;

import static dev.kvorum.client.http.ScriptedServer.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first connection of a backup or a restore. */
@Timeout(300)
class FirstConnectionTest {

  private static final String RETRY = "trying again for up to";

  private final int port = FreePorts.first(1);
  private final String url = "http://127.0.0.1:" + port;

  @TempDir private Path folder;

  private ScriptedCommand waiting(String time) {
    return new ScriptedCommand(Typed.with("KVORUM_CONNECT_WAIT", time), folder);
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup create --to DIR", "RESTORE"})
  void aJobReachesANodeThatRefusedItAtFirst(String verb) throws IOException {
    ScriptedCommand command = waiting("4m");
    var code = CompletableFuture.supplyAsync(() -> command.run(verb, url));
    while (!code.isDone() && !command.typed().err().contains(RETRY)) {
      Thread.yield();
    }
    try (var node = new ScriptedServer(port, _ -> problem(403, "forbidden"))) {
      assertEquals(3, code.join());
      assertEquals(1, node.requests.get());
    }
  }

  @Test
  void withoutTheVariableItFailsAtOnce() {
    var command = new ScriptedCommand(folder);
    assertEquals(3, command.run("RESTORE", url));
    assertFalse(command.typed().err().contains(RETRY));
  }

  @Test
  void theWaitEndsAndNeedsAUnit() {
    ScriptedCommand command = waiting("100ms");
    assertEquals(3, command.run("RESTORE", url));
    command.assertReports("connection refused");
    assertEquals(2, waiting("30").run("RESTORE", url));
  }
}
