package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.powerloss.Preload;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands write to a folder whose file system refuses syncs, or fails at them. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class UnsyncedFolderProcessTest {

  @AutoClose private static ProcessCluster cluster;

  @TempDir private Path scratch;

  private record Ended(int code, String output) {}

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    cluster = new ProcessCluster(folder, 1, "memory", List.of());
    cluster.awaitReady();
    cluster.awaitNewestLevel();
  }

  @ParameterizedTest
  @EnumSource
  void aCommandGoesOnWhereTheFileSystemHasNoSync(WritingCommand command) throws Exception {
    for (String error : List.of("EINVAL", "ENOTSUP", "ENOSYS")) {
      Ended ended = run(command, error, "*", "en");
      assertEquals(command.exitCode(), ended.code(), ended.output());
    }
    Ended inGerman = run(command, "EINVAL", "*", "de");
    assertEquals(command.exitCode(), inGerman.code(), inGerman.output());
  }

  /** The patterns choose the folder itself, and what is in it. */
  @ParameterizedTest
  @EnumSource
  void aCommandFailsIfTheSyncOfANameOrOfContentFails(WritingCommand command) throws Exception {
    for (String paths : List.of("", "/*")) {
      Ended ended = run(command, "EIO", paths, "en");
      assertNotEquals(0, ended.code(), ended.output());
      assertTrue(ended.output().contains("Input/output error"), ended.output());
    }
  }

  private Ended run(WritingCommand command, String error, String paths, String language)
      throws Exception {
    Path share = Files.createTempDirectory(scratch, "share").toRealPath();
    ProcessBuilder builder = PackagedNode.command(command.prepare(share, scratch));
    builder
        .environment()
        .putAll(
            Map.of(
                "KVORUM_ADMIN",
                "127.0.0.1:" + cluster.adminPort(0),
                "KVORUM_ENDPOINTS",
                "127.0.0.1:" + cluster.clientPort(0),
                "LC_ALL",
                "C.UTF-8",
                "LANGUAGE",
                language,
                "LD_PRELOAD",
                Preload.library("nosync").toString(),
                "NO_SYNC_PATHS",
                share + paths,
                "NO_SYNC_ERROR",
                error));
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Ended(process.waitFor(), output);
  }
}
