package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes back up leaderless keyspaces. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class LeaderlessBackupProcessTest {

  private static final List<String> ENGINES = List.of("memory", "rocksdb", "lmdb", "leveldb");
  private static final int KEYS = 40;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private ProcessCluster cluster;

  /** Node 2 misses writes and deletions, and then makes the backup with only one other node. */
  @Test
  void aBackupHasAllAcknowledgedWritesWhileANodeIsDown() throws Exception {
    try (var nodes = ProcessCluster.ready(folder.resolve("nodes"), 3)) {
      cluster = nodes;
      for (String engine : ENGINES) {
        kv(
            0,
            "",
            "keyspaces",
            "create",
            engine,
            "--mode=leaderless",
            "--shards=2",
            "--engine=" + engine);
        write(engine, "old");
      }
      cluster.kill(2);
      for (String engine : ENGINES) {
        write(engine, "new");
        kv(0, "", "delete", "--keyspace=" + engine, "--timeout=60s", "k1");
        kv(0, "x".repeat(1 << 20), "put", "--keyspace=" + engine, "--timeout=60s", "k2", "-");
      }
      List<String> acknowledged =
          ENGINES.stream().map(engine -> kv(0, "", "export", "--keyspace=" + engine)).toList();
      cluster.kill(0);
      cluster.revive(2);
      ProcessCluster.await("node 2 serves", () -> cluster.isReady(2));

      String said = kv(2, "", "backup", "create", "--to=" + backups());
      assertTrue(
          said.contains(
              ENGINES.size() * (KEYS - 1) + " rows of default, leveldb, lmdb, memory, rocksdb"),
          said);
      assertTrue(said.endsWith("; not point-in-time: leveldb, lmdb, memory, rocksdb\n"), said);
      for (int i = 0; i < ENGINES.size(); i++) {
        assertEquals(rows(acknowledged.get(i)), rows(cat(ENGINES.get(i))), ENGINES.get(i));
      }

      said = kv(1, "", "backup", "create", "--to=" + backups(), "--keyspace=lmdb", "--json");
      assertTrue(
          said.contains("\"keyspaces\":[\"lmdb\"],\"leftOut\":[],\"allKeyspaces\":false"), said);
      assertEquals(KEYS - 1, rows(cat("lmdb")).size());
    }
  }

  private void write(String keyspace, String value) {
    String lines =
        IntStream.range(0, KEYS)
            .mapToObj(key -> "{\"key\":\"k%d\",\"value\":\"%s\"}\n".formatted(key, value))
            .collect(Collectors.joining());
    kv(0, lines, "import", "--keyspace=" + keyspace, "-");
  }

  private String cat(String keyspace) {
    return kv(1, "", "backup", "cat", "latest", "--in=" + backups(), "--keyspace=" + keyspace);
  }

  private static List<String> rows(String lines) {
    return lines.lines().filter(line -> line.contains("\"etag\"")).toList();
  }

  private Path backups() {
    return folder.resolve("backups");
  }

  private String kv(int node, String in, String... words) {
    return new KvRunner(cluster, node).in(in.getBytes(StandardCharsets.UTF_8)).run(0, words).out();
  }
}
