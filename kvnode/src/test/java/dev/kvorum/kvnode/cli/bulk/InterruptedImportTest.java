package dev.kvorum.kvnode.cli.bulk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.JavaProcess;
import dev.kvorum.kvnode.Main;
import java.io.BufferedReader;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An import as a process that is told to end. */
class InterruptedImportTest {

  @TempDir private Path folder;

  @Test
  void requestsUnderWayAreAnsweredAndTheNextLineIsNamed() throws Exception {
    Path file = folder.resolve("many.csv");
    Files.writeString(
        file,
        IntStream.range(0, 3 * ImportBatchBuilder.LINES_MAX)
            .mapToObj(key -> "a/" + key + ",1\n")
            .collect(Collectors.joining("", "key,value\n", "")));
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    try (BatchServer store =
        new BatchServer(
            line -> {
              begun.countDown();
              Await.opened(released);
              return 200;
            })) {
      ProcessBuilder builder =
          JavaProcess.of(
              List.of("-XX:TieredStopAtLevel=1"),
              Main.class.getName(),
              List.of("import", file.toString(), "--timeout=60s", "--connections=1"));
      builder.environment().put("KVORUM_ENDPOINTS", store.url());
      Process process = builder.redirectOutput(Redirect.DISCARD).start();
      begun.await();
      process.toHandle().destroy(); // the other way closes the streams
      try (BufferedReader err = process.errorReader()) {
        String line = err.readLine();
        while (!line.startsWith("ending when the requests under way are answered")) {
          line = err.readLine();
        }
        released.countDown();
        String rest = err.lines().collect(Collectors.joining("\n"));
        assertTrue(rest.contains("256 lines were written. To go on, add: --from-line 258"), rest);
      }
      process.waitFor();
      assertEquals(1, store.bodies.size());
    }
  }
}
