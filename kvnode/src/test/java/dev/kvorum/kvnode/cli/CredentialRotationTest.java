package dev.kvorum.kvnode.cli;

import static dev.kvorum.client.http.ScriptedServer.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.cli.admin.AdminClient;
import dev.kvorum.kvnode.cli.shell.CredentialVariables;
import dev.kvorum.kvnode.http.ClosedServers;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(300)
class CredentialRotationTest {

  private static final String OLD = Token.generate(new SplittableRandom(1)).text();
  private static final String NEW = Token.generate(new SplittableRandom(2)).text();

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "lock a --timeout 1m --ttl 5m -- true, 401, unauthenticated",
    "watch, 401, unauthenticated",
    "import -, 503, busy",
    "export, 401, unauthenticated",
    "backup create --to DIR/backups, 409, cut-in-use",
    "RESTORE, 503, busy",
    "status --watch, 503, busy"
  })
  void theNextRequestHasTheNewToken(String verb, int status, String type) throws IOException {
    assertEquals(List.of(OLD, NEW), tokensSent(new Typed(), verb, problem(status, type), NEW));
  }

  @Test
  void aHalfWrittenFileLeavesTheOldTokenInUse() throws IOException {
    var typed = new Typed();
    assertEquals(
        List.of(OLD, OLD),
        tokensSent(typed, "import -", problem(503, "busy"), NEW.substring(0, 40)));
    assertTrue(typed.err().contains("has no whole token; the previous content"), typed::err);
  }

  /** The file changes during the first request, and a refusal of the second one ends the verb. */
  private List<String> tokensSent(Typed typed, String verb, String firstAnswer, String newContent)
      throws IOException {
    Path file = Files.writeString(folder.resolve("token"), OLD);
    List<String> sent = new CopyOnWriteArrayList<>();
    new ScriptedCommand(typed.and("KVORUM_TOKEN_FILE", file.toString()), folder)
        .run(
            verb,
            head -> {
              sent.add(head.replaceAll("(?s).*Bearer (\\S+).*", "$1"));
              try {
                Files.writeString(file, newContent);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
              return sent.size() == 1 ? firstAnswer : problem(403, "forbidden");
            });
    return sent;
  }

  @Test
  void theNextConnectionHasTheNewCaAndCertificate() throws IOException {
    var former = new TestCa("former");
    Path own = folder.resolve("client");
    var files = former.write(own, former.issue());
    try (var servers = new ClosedServers(folder, AccessMode.ENFORCED)) {
      var variables =
          new CredentialVariables(
              Map.of(
                  "KVORUM_CA",
                  files.ca().toString(),
                  "KVORUM_CERT",
                  files.certificate().toString(),
                  "KVORUM_KEY",
                  files.key().toString()));
      var client =
          new AdminClient(
              variables.applyTo(Endpoint.parseList("https://127.0.0.1:" + servers.adminTlsPort())),
              Duration.ofMinutes(1));
      assertTrue(client.newest().isEmpty());
      ClosedServers.CA.write(own, ClosedServers.CA.issue());
      assertTrue(client.newest().isPresent());
      assertTrue(client.refusal().isEmpty());
    }
  }
}
