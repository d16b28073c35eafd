package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.config.ConfigException;
import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.config.SettingType;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What a real node does with the values that the reading of its settings lets through. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class SettingsProcessTest {

  @TempDir private Path folder;

  /** The samples of these types are the ends of their ranges. */
  static Stream<Arguments> limits() {
    return Stream.of(
            SettingType.TEXT,
            SettingType.NUMBER,
            SettingType.DURATION,
            SettingType.LONG_DURATION,
            SettingType.INTERVAL,
            SettingType.SIZE)
        .flatMap(
            type ->
                type.settings().stream()
                    .flatMap(
                        name -> type.samples().stream().map(text -> Arguments.of(name, text))));
  }

  @ParameterizedTest
  @MethodSource("limits")
  void aNodeServesWithAValueAtItsLimit(String name, String value) throws Exception {
    Map<String, String> settings = name.startsWith("tls-") ? withTls() : new HashMap<>();
    settings.putAll(Map.of("form-shards", "1", "sync", "interval"));
    settings.put(name, value);
    try (var cluster = new EmbeddedCluster(folder, 1, settings)) {
      cluster.startAll();
      awaitWrite(cluster, "default");
    }
  }

  @Test
  void aNodeWithTinyCachesCanGetAKeyspaceWithRocksDb() throws Exception {
    var settings = Map.of("form-engine", "memory", "block-cache", "64", "write-buffers", "0");
    try (var cluster = new EmbeddedCluster(folder, 1, settings)) {
      cluster.startAll();
      awaitWrite(cluster, "default");
      cluster.createKeyspace("later", 1, "--engine rocksdb --shards 1");
      awaitWrite(cluster, "later");
    }
  }

  static List<String> paths() {
    return SettingType.PATH.settings();
  }

  @ParameterizedTest
  @MethodSource("paths")
  void aPathThatCanNotBeUsedIsNamedWithItsSetting(String name) throws Exception {
    Path text = Files.writeString(folder.resolve("text"), "something else");
    Path empty = Files.createFile(folder.resolve("empty"));
    Path missing = folder.resolve("missing/file");
    // A node waits for a missing cluster file, and a folder is right for its data.
    List<Path> wrong =
        switch (name) {
          case "data" -> List.of(text, missing, text.resolve("below"));
          case "cluster-file" -> List.of(text, empty, folder);
          default -> List.of(text, empty, folder, missing);
        };
    Map<String, String> settings = withTls();
    settings.put("data", folder.resolve("node").toString());
    for (Path path : wrong) {
      settings.put(name, path.toString());
      Exception failure =
          assertThrows(
              Exception.class,
              () -> NodeServer.start(ConfigReader.read(settings, Map.of())).close());
      assertTrue(
          failure instanceof IllegalStateException || failure instanceof ConfigException,
          failure::toString);
      String subject = "flag --%1$s: %1$s '%2$s'".formatted(name, path);
      assertTrue(failure.getMessage().contains(subject), failure::toString);
    }
  }

  private Map<String, String> withTls() throws IOException {
    var ca = new TestCa("settings");
    KeyFiles files = ca.write(Files.createDirectory(folder.resolve("tls")), ca.issue());
    return new HashMap<>(
        Map.of(
            "tls-nodes",
            "required",
            "tls-name",
            TestCa.NAME,
            "tls-cert",
            files.certificate().toString(),
            "tls-key",
            files.key().toString(),
            "tls-ca",
            files.ca().toString(),
            "client-tls-port",
            "0",
            "admin-tls-port",
            "0"));
  }

  private static void awaitWrite(EmbeddedCluster cluster, String keyspace) throws Exception {
    String path = "/kv/%s/key?timeout=30s".formatted(keyspace);
    cluster.await(
        Duration.ZERO,
        () -> {
          RawHttp.Answer answer = cluster.send("PUT", path, "value");
          return answer.status() < 300 ? "" : answer.body();
        });
    assertEquals("value", cluster.send("GET", path, "").body());
  }
}
