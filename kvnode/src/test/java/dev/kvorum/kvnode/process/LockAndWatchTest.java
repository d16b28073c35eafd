package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code kv lock} and {@code kv watch} with real nodes, of which one after the other is killed.
 * {@code -Dprocess.faults=} says how often.
 */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class LockAndWatchTest {

  private static final int HOLDERS = 3;
  private static final int KILLS = Integer.getInteger("process.faults", 3);
  private static final int RUNS = KILLS;
  private static final int WRITERS = 2;

  /**
   * Notes if another runs at the same time, and writes its token. A holder's first run lasts long
   * enough for two renewals.
   */
  private static final String ALONE =
      "mkdir busy || echo two at a time >> wrong; echo $KVORUM_LOCK_TOKEN >> tokens; sleep %s;"
          + " rmdir busy";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void oneHoldsTheLockAtATimeAndNoChangeIsMissed() throws Exception {
    try (var cluster = ProcessCluster.ready(folder, 3)) {
      cluster.admin(0, "PUT", "/admin/keyspaces/default", "{\"history\":\"1h\"}");
      Path watched = folder.resolve("watched");
      Process watch = watch(cluster, watched);
      var writers = new KeyWriters(cluster, WRITERS);
      var holders =
          IntStream.range(0, HOLDERS)
              .mapToObj(
                  holder ->
                      CompletableFuture.supplyAsync(
                          () -> holdOften(cluster, holder), Thread.ofPlatform()::start))
              .toList();
      for (int kill = 0; kill < KILLS; kill++) {
        int node = kill % cluster.size();
        Thread.sleep(2000);
        cluster.kill(node);
        cluster.revive(node);
      }
      writers.stop();
      ProcessCluster.await(
          "all acknowledged keys are told",
          () -> keysIn(watched).containsAll(writers.acknowledged()));
      System.out.printf(
          "watched through %d kills: %d keys%n", KILLS, writers.acknowledged().size());
      watch.destroyForcibly().waitFor();
      Map<Integer, Integer> codes = new TreeMap<>();
      for (var holder : holders) {
        holder.get().forEach(code -> codes.merge(code, 1, Integer::sum));
      }
      assertEquals(Map.of(0, HOLDERS * RUNS), codes);
      assertTrue(Files.notExists(folder.resolve("wrong")));
      List<Long> tokens =
          Files.readAllLines(folder.resolve("tokens")).stream().map(Long::valueOf).toList();
      assertEquals(tokens.stream().sorted().distinct().toList(), tokens);
      assertEquals(HOLDERS * RUNS, tokens.size());
    }
  }

  private static Process watch(ProcessCluster cluster, Path output) throws IOException {
    ProcessBuilder builder =
        PackagedNode.command(List.of("watch", "--from=start", "--prefix=w", "--json"));
    builder.environment().put("KVORUM_ENDPOINTS", endpoints(cluster, 0));
    return builder
        .redirectOutput(output.toFile())
        .redirectError(output.resolveSibling("watch.log").toFile())
        .start();
  }

  private static Set<String> keysIn(Path watched) {
    try {
      return Files.readAllLines(watched).stream()
          .filter(line -> line.endsWith("}"))
          .map(LockAndWatchTest::keyOf)
          .collect(Collectors.toSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String keyOf(String line) {
    try {
      return new ObjectMapper().readTree(line).path("key").asText();
    } catch (IOException e) {
      throw new UncheckedIOException(line, e);
    }
  }

  private static String endpoints(ProcessCluster cluster, int first) {
    return IntStream.range(0, cluster.size())
        .mapToObj(each -> cluster.clientPort((first + each) % cluster.size()))
        .map(port -> "http://127.0.0.1:" + port)
        .collect(Collectors.joining(","));
  }

  /** Returns the exit codes. */
  private List<Integer> holdOften(ProcessCluster cluster, int holder) {
    String endpoints = endpoints(cluster, holder);
    List<Integer> codes = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      String script = "cd '" + folder + "' && " + ALONE.formatted(run == 0 ? "13" : "0.5");
      String[] words = {"lock", "job", "--ttl=30s", "--wait=10m", "--", "sh", "-c", script};
      codes.add(Typed.with("KVORUM_ENDPOINTS", endpoints).run(words));
    }
    return codes;
  }
}
