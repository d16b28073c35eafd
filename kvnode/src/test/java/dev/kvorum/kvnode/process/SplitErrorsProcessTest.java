package dev.kvorum.kvnode.process;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** All real nodes meet read errors in the middle of a split, as on shared storage. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class SplitErrorsProcessTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void theSplitEndsWithEveryKeyWhenTheErrorsHavePassed() throws Exception {
    try (var cluster = new SickCluster(folder)) {
      var keyspace = new LargeKeyspace(cluster.nodes, "large", 200);
      cluster.kv(0, "keyspaces create large --shards 1");
      keyspace.fill();
      cluster.setFlags("--background-rate=8Mi");
      for (int node = 0; node < 3; node++) {
        cluster.nodes.takeDown(node);
        cluster.nodes.revive(node);
      }
      cluster.kv(0, "shards set 2 --keyspace large --no-wait");
      ProcessCluster.await("the copy has begun", keyspace::isBeingCopied);

      List<Closeable> cures = new ArrayList<>();
      for (int node = 0; node < 3; node++) {
        cures.add(cluster.infect(node, "unreadable", tables(cluster.nodes.data(node))));
      }
      // A replica that meets the error while it applies a write is closed for a repair.
      for (int key = 0; key < 8; key++) {
        cluster.send(0, "PUT", "/kv/large/k%d0x?timeout=1s".formatted(key), "probe");
      }
      ProcessCluster.await(
          "each node has met the errors",
          () -> IntStream.range(0, 3).allMatch(node -> cluster.log(node).contains("is damaged")));
      for (Closeable cure : cures) {
        cure.close();
      }

      ProcessCluster.await(
          "the cluster has healed, and the split has ended",
          () -> keyspace.isSettledWith(2) && !cluster.warnings(0).contains("KvorumDataDamaged"));
      keyspace.check();
    }
  }

  private static String tables(Path data) throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("shards/rocksdb").toRealPath())) {
      return files
          .filter(file -> file.toString().endsWith(".sst"))
          .map(file -> file + "\n")
          .collect(Collectors.joining());
    }
  }
}
