package dev.kvorum.kvnode.sim.tests;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scans of five nodes, which have not all shards, beside a sorted set (safety rule 23). */
@Tag("slow")
class ScanModelTest {

  private static final List<String> PARTS =
      List.of("{", "}", "{}", "{a}", "{b}", "a", "/", "|", "~", "\0", "ÿ");

  private final SplittableRandom random = new SplittableRandom(1);
  private final NavigableSet<String> keys = new TreeSet<>();
  private DirectedCluster cluster;
  private String keyspace = ClusterState.DEFAULT_KEYSPACE;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource(EngineKind.class)
  void scansAgreeWithTheModelWhileShardsSplitAndMerge(EngineKind engine) {
    begin(new Scenario.Shape(5, 2, 3, engine));
    fill();
    for (int shards : List.of(18, 3)) {
      cluster.reshard(shards);
      int scans = 0;
      while (scans++ < 60 || cluster.shards().size() != shards) {
        assertScan(cluster.node(random.nextInt(5)), someRange());
        cluster.pass(random.nextInt(20));
      }
      ReshardScenario.settled(cluster, shards);
    }
  }

  @ParameterizedTest
  @EnumSource(KeyspaceMode.class)
  void rangeWithinATagNeedsOnlyItsShard(KeyspaceMode mode) {
    begin(new Scenario.Shape(5, 1, 3, EngineKind.MEMORY));
    keyspace = "tagged";
    cluster.createKeyspace(keyspace, 8, mode, _ -> true);
    cluster.until("it serves", () -> cluster.isServing(keyspace));
    cluster.pass(5_000);
    fill();
    int hash = PartitionKey.hash(bytes("{a}"));
    ShardDescriptor owner =
        cluster.map().shardsOf(keyspace).stream()
            .filter(shard -> shard.range().contains(hash))
            .findFirst()
            .orElseThrow();
    List<SimNode> kept =
        cluster.nodes().stream()
            .filter(node -> owner.placeOn(node.id()).isPresent())
            .limit(2)
            .toList();
    cluster.nodes().stream().filter(node -> !kept.contains(node)).forEach(cluster::kill);
    cluster.pass(3_000);

    assertScan(kept.getFirst(), KeyRange.prefix(bytes("{a}")));
    assertInstanceOf(
        ScanResult.Refused.class, scan(kept.getFirst(), request(KeyRange.prefix(bytes("{a")))));
  }

  @Test
  void asksFewOtherNodesOnceEach() {
    begin(new Scenario.Shape(5, 32, 3, EngineKind.MEMORY));
    fill();
    for (SimNode node : cluster.nodes()) {
      long before = cluster.totals().counted(SimNetwork.SCANS);
      assertInstanceOf(ScanResult.Page.class, scan(node, request(KeyRange.ALL)));
      long asked = cluster.totals().counted(SimNetwork.SCANS) - before;
      assertTrue(asked == 1 || asked == 2, asked + " requests");
    }
  }

  private void begin(Scenario.Shape shape) {
    cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL);
    cluster.raiseLevel();
    cluster.pass(5_000);
  }

  private void fill() {
    while (keys.size() < 200) {
      String key = text(1, 4);
      keys.add(key);
      var put = new Command.Put(bytes(key), bytes(key), Condition.ALWAYS, Optional.empty());
      cluster.ask(cluster.node(0), (store, until) -> store.write(keyspace, put, until));
    }
  }

  private KeyRange someRange() {
    String start = text(0, 2);
    return switch (random.nextInt(3)) {
      case 0 -> KeyRange.prefix(bytes(start));
      case 1 -> new KeyRange(bytes(start + text(0, 1)), bytes(start + text(0, 2)));
      default -> new KeyRange(bytes(start), bytes(text(0, 2)));
    };
  }

  private ScanRequest request(KeyRange range) {
    return new ScanRequest(
        range,
        Direction.values()[random.nextInt(2)],
        random.nextBoolean() ? Consistency.LINEARIZABLE : new Consistency.Lease(),
        random.nextInt(1, 2 << random.nextInt(9)),
        random.nextBoolean() ? 1 << 20 : random.nextInt(1, 200));
  }

  private void assertScan(SimNode node, KeyRange range) {
    ScanRequest request = request(range);
    List<String> found = new ArrayList<>();
    for (Optional<KeyRange> rest = Optional.of(range); rest.isPresent(); ) {
      var page = assertInstanceOf(ScanResult.Page.class, scan(node, request.within(rest.get())));
      assertTrue(page.rows().size() <= request.rowsMax());
      assertTrue(page.more().isEmpty() || !page.rows().isEmpty(), "a page goes on or ends");
      for (ScanResult.Row row : page.rows()) {
        assertArrayEquals(row.key(), row.value());
        found.add(new String(row.key(), ISO_8859_1));
      }
      rest = page.more();
    }
    List<String> expected = keys.stream().filter(key -> range.contains(bytes(key))).toList();
    assertEquals(request.direction() == Direction.FORWARD ? expected : expected.reversed(), found);
  }

  private ScanResult scan(SimNode node, ScanRequest request) {
    return cluster.ask(node, (store, until) -> store.scan(keyspace, request, until));
  }

  private String text(int partsMin, int partsMax) {
    return random
        .ints(random.nextInt(partsMin, partsMax + 1), 0, PARTS.size())
        .mapToObj(PARTS::get)
        .collect(Collectors.joining());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
