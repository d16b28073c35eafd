package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup without a key is written beside encrypted ones only if the user asks for that. */
class MissingKeyTest {

  private final AtomicLong clock = new AtomicLong(System.currentTimeMillis() - 600_000);
  @TempDir private Path folder;
  private ModelAdminPort cluster;
  private String encrypted;

  @BeforeEach
  void makeAnEncryptedBackup() throws IOException {
    cluster = cluster(1);
    encrypted = create(0, withKey()).path("id").asText();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--keep=1", "--incremental", "--keyspace=a"})
  void nothingIsWrittenAndTheJobSaysWhy(String option) throws IOException {
    List<Path> before = files();

    JsonNode refusal = create(8, new Typed(), option);

    assertTrue(refusal.path("error").asText().contains(encrypted), refusal::toString);
    assertTrue(refusal.path("advice").asText().contains("spec.backup.plain"), refusal::toString);
    assertEquals(before, files());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--keep=1", "--incremental"})
  void aPlainBackupIsAskedForOnce(String option) throws IOException {
    assertEquals("cut", create(0, new Typed(), "--plain", option).path("source").asText());

    assertEquals("increment", create(0, new Typed(), "--incremental").path("source").asText());
    create(0, new Typed());
    create(0, withKey());
    create(8, new Typed());
  }

  @Test
  void aPlainBackupOfOneKeyspaceAllowsNoOther() throws IOException {
    create(0, new Typed(), "--plain", "--keyspace=a");

    create(0, new Typed(), "--keyspace=a");
    create(8, new Typed(), "--keyspace=b");
    create(8, new Typed());
  }

  @Test
  void anotherClusterNeedsNoKey() throws IOException {
    cluster.close();
    cluster = cluster(2);

    create(0, new Typed());
  }

  @Test
  void theOptionDoesNotGoWithAKey() throws IOException {
    create(2, withKey(), "--plain");
  }

  private ModelAdminPort cluster(int number) throws IOException {
    var port = new ModelAdminPort(number, () -> clock.addAndGet(3_000));
    port.create("a", true, Map.of());
    port.create("b", true, Map.of());
    return port;
  }

  private static Typed withKey() {
    return Typed.with("KV_BACKUP_KEY", "5f".repeat(32));
  }

  /** Returns what the operator would read from the pod. */
  private JsonNode create(int exitCode, Typed caller, String... options) throws IOException {
    Path message = folder.resolve("termination-log");
    Typed typed = caller.and("KV_TERMINATION_LOG", message.toString());
    Stream<String> words =
        Stream.of("backup", "create", "--to=" + folder.resolve("backups"), cluster.admin());
    int code = typed.run(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
    assertEquals(exitCode, code, typed::err);
    return Manifest.JSON.readTree(message.toFile());
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve("backups"))) {
      return all.sorted().toList();
    }
  }
}
