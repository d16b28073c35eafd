package dev.kvorum.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The image's build fails unless the training run answers all requests of the operator. */
@Tag("slow")
class StartupTrainingTest {

  /** Machine code for the builder's processor crashes on an older one. */
  @Test
  void imageCachesNoMachineCode() throws IOException {
    String training =
        Files.readString(Path.of("Dockerfile"))
            .replace("\\\n", "")
            .lines()
            .filter(line -> line.contains("-XX:AOTCacheOutput"))
            .findFirst()
            .orElseThrow();
    assertTrue(
        training.matches(
            ".*\\+UnlockDiagnosticVMOptions .*-XX:-AOTAdapterCaching -XX:-AOTStubCaching .*-cp .*"),
        training);
  }

  @Test
  void clusterIsReconciled(@TempDir Path folder) throws IOException, InterruptedException {
    Path said = folder.resolve("said.log");
    Process training =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.io.tmpdir=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                StartupTraining.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(said.toFile())
            .start();
    try {
      assertTrue(training.waitFor(3, TimeUnit.MINUTES), "it goes on and on");
      assertEquals(0, training.exitValue(), Files.readString(said));
    } finally {
      training.destroyForcibly();
    }
  }
}
