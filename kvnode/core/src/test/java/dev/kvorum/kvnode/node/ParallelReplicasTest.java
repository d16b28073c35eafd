package dev.kvorum.kvnode.node;

import static dev.kvorum.kvnode.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.OperationCommand.WantShards;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No replica relies on the thread that gives turns to others of its node: here each has its own.
 */
@Tag("slow")
class ParallelReplicasTest {

  private static final String KEYSPACE = ClusterState.DEFAULT_KEYSPACE;
  private static final int KEYS_OF_WRITER = 500;
  private static final long DEADLINE_NANOS = Duration.ofSeconds(60).toNanos();

  @TempDir private Path folder;
  private final List<ParallelNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (ParallelNode node : nodes) {
      node.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void splitsAndMergesKeepAllWrites(EngineKind engine) throws Exception {
    form(engine);
    var written = new ConcurrentHashMap<String, Integer>();
    var over = new AtomicBoolean();
    List<CompletableFuture<Void>> writers =
        IntStream.range(0, 4)
            .mapToObj(
                writer ->
                    CompletableFuture.runAsync(
                        () -> write(writer, written, over), Thread::startVirtualThread))
            .toList();
    for (int shards : new int[] {4, 1, 3, 1}) {
      reshard(shards);
    }
    over.set(true);
    writers.forEach(CompletableFuture::join);
    assertTrue(written.size() > 100, "writes: " + written.size());
    written.forEach((key, value) -> assertEquals(value, read(key), key));
  }

  private void form(EngineKind engine) throws IOException, InterruptedException {
    for (int i = 0; i < 3; i++) {
      nodes.add(new ParallelNode(folder.resolve("n" + i)));
    }
    var record =
        new BootstrapRecord(
            BootstrapRecord.FORMAT,
            UUID.randomUUID(),
            IntStream.range(0, 3)
                .mapToObj(
                    i ->
                        new BootstrapRecord.Member(
                            i + 1, nodes.get(i).id(), nodes.get(i).address()))
                .toList(),
            1,
            3,
            engine);
    nodes.forEach(node -> node.core().join(ClusterMap.initialState(record)));
    until(() -> nodes.stream().allMatch(node -> node.core().hasOpenedReplicas()));
  }

  /** Overwrites its keys in turn; only the last acknowledged value counts. */
  private void write(int writer, Map<String, Integer> written, AtomicBoolean over) {
    for (int i = 0; !over.get(); i++) {
      String key = writer + "/" + i % KEYS_OF_WRITER;
      Outcome outcome =
          nodes
              .get(i % nodes.size())
              .core()
              .store()
              .write(
                  KEYSPACE,
                  new Command.Put(
                      bytes(key),
                      bytes(Integer.toString(i)),
                      new Condition.Always(),
                      Optional.empty()),
                  deadline());
      assertTrue(
          outcome instanceof Outcome.Created || outcome instanceof Outcome.Replaced,
          outcome::toString);
      written.put(key, i);
    }
  }

  private int read(String key) {
    Outcome outcome =
        nodes
            .getFirst()
            .core()
            .store()
            .read(KEYSPACE, bytes(key), new Consistency.Linearizable(), deadline());
    byte[] value = assertInstanceOf(Outcome.Found.class, outcome, key).value();
    return Integer.parseInt(new String(value, StandardCharsets.UTF_8));
  }

  private void reshard(int shards) throws InterruptedException {
    var command = new WantShards(KEYSPACE, shards, "test", OperationImpact.NONE, 1);
    assertInstanceOf(
        Outcome.Replaced.class, nodes.getFirst().core().router().change(command, deadline()));
    until(() -> hasShards(shards));
  }

  private void until(BooleanSupplier isReached) throws InterruptedException {
    long end = deadline();
    while (!isReached.getAsBoolean()) {
      assertTrue(System.nanoTime() - end < 0, () -> "still " + state());
      Thread.sleep(20);
    }
  }

  private boolean hasShards(int shards) {
    return state().shardsOf(KEYSPACE).size() == shards && state().reshardOf(KEYSPACE).isEmpty();
  }

  private ClusterState state() {
    return nodes.getFirst().core().context().map().state().orElseThrow();
  }

  private static long deadline() {
    return System.nanoTime() + DEADLINE_NANOS;
  }
}
