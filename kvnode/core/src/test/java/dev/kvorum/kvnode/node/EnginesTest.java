package dev.kvorum.kvnode.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Engines of replicas that come and go. */
class EnginesTest {

  private final HeapBudget heap = HeapBudget.ofThisJvm();
  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(names = "MEMORY", mode = EnumSource.Mode.EXCLUDE)
  void unknownEnginesAreDeletedAtAStartAndADroppedOneComesBackEmpty(EngineKind kind)
      throws IOException {
    try (Engines engines = engines()) {
      fill(engines.open(kind, 1));
      fill(engines.open(kind, 2));
    }
    try (Engines engines = engines()) {
      engines.stores().dropAllExcept(Set.of(2L));
      assertEquals(0, engines.open(kind, 1).appliedIndex());
      Engine kept = engines.open(kind, 2);
      assertEquals(5, kept.appliedIndex());
      kept.close();
      engines.drop(2);
      assertEquals(0, engines.open(kind, 2).appliedIndex());
    }
  }

  /** On a full disk a node tries again and again. */
  @Test
  void aStoreThatFailsToOpenTakesItsHeapOnlyOnce() throws IOException {
    HeapAccount account = heap.account(HeapShare.ENGINE_BUFFERS);
    try (Engines engines = engines()) {
      Path inTheWay = Files.createFile(folder.resolve("shards/leveldb"));
      assertThrows(EngineException.class, () -> engines.open(EngineKind.LEVELDB, 1));
      long usedBytes = account.usedBytes();

      assertThrows(EngineException.class, () -> engines.open(EngineKind.LEVELDB, 1));

      assertEquals(usedBytes, account.usedBytes());
      Files.delete(inTheWay);
      fill(engines.open(EngineKind.LEVELDB, 1));
    }
  }

  private static void fill(Engine engine) {
    engine.apply(new Batch(5).put(new byte[] {1}, new byte[] {2}));
    engine.flush();
  }

  private Engines engines() throws IOException {
    Map<String, String> flags = Map.of("data", folder.toString());
    return new Engines(ConfigReader.read(flags, Map.of()), heap, new NodeThreads());
  }
}
