package dev.kvorum.kvnode.sim.tests;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.heap.Amounts;
import dev.kvorum.kvnode.heap.HeapCensus;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.node.NodePlatform;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaScheduler;
import dev.kvorum.kvnode.sim.DrawnStepSizes;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.tests.AgingCluster.Event;
import dev.kvorum.kvnode.sim.world.SimDisk;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nothing in a node grows with the number of past events. Each kind of event happens N times, and
 * then until it has happened 10 N times. The test compares each node's heap, its files, and the
 * work of its next start. It knows no place that might leak.
 */
class GrowthTest {
  /** N. The map's list of finished operations is full by then. */
  private static final int CYCLES = ClusterState.FINISHED_MAX;

  /** From one measurement to the next. There is one halfway between N and 10 N. */
  private static final int FURTHER_CYCLES = 9 * CYCLES / 2;

  private static final int SAMPLES = 4;

  /** One object, file or entry for every second cycle is a leak. */
  private static final int COUNT_GROWTH_MAX = FURTHER_CYCLES / 2;

  /** Less than one id for each cycle. Counters in JSON get more digits. */
  private static final int BYTES_GROWTH_MAX = FURTHER_CYCLES * 7;

  /** The JSON of the id of a removed node. */
  private static final int NODE_ID_BYTES = 24;

  /**
   * These have limits that N cycles don't reach: the last events, LevelDB's caches, and the terms
   * in the log of a shard that gets an entry only when its leader changes.
   */
  private static final Set<String> CLASSES_WITH_HIGH_LIMITS =
      Set.of(
          "RecentEvents", "MemTable", "LRUCache", "TableCache", "KeyCopyingTableCache", "TermRuns");

  /** The log of an engine on disk has only its limit of bytes, which N cycles have to reach. */
  private static final ReplicaContext.Limits SHORT_LOGS =
      new ReplicaContext.Limits(1024, 1 << 10, 256 << 10, 1024, 256, 96 << 10, 64 << 10);

  @Test
  @Tag("gate")
  void droppedKeyspacesLeaveNothing() {
    assertNoGrowth(Event.KEYSPACES, EngineKind.MEMORY);
  }

  /** A mutant needs a test of its own, so {@link #nothingGrows} alone is not enough. */
  @Test
  @Tag("slow")
  void formerNodesLeaveOnlyTheirIds() {
    assertNoGrowth(Event.NODES, EngineKind.MEMORY);
  }

  @Test
  @Tag("slow")
  void comparisonsDoNotProlongAStart() {
    assertNoGrowth(Event.COMPARISONS, EngineKind.MEMORY);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource
  void nothingGrows(Event event, EngineKind engine) {
    assertNoGrowth(event, engine);
  }

  static Stream<Arguments> nothingGrows() {
    String chosen = System.getProperty("growth.only", "");
    return Stream.of(EngineKind.values())
        .flatMap(
            engine ->
                Stream.of(Event.values())
                    .filter(
                        event ->
                            Pattern.compile(chosen).matcher(event + "/" + engine.name()).find())
                    .map(event -> Arguments.of(event, engine)));
  }

  /** With the smallest sizes, a few cycles take a log as far as years do with the usual ones. */
  private static void assertNoGrowth(Event event, EngineKind engine) {
    List<String> grown = DrawnStepSizes.with(StepSize::smallest, () -> findGrowth(event, engine));
    assertTrue(grown.isEmpty(), () -> event + " on " + engine + ":\n" + String.join("\n", grown));
  }

  private static List<String> findGrowth(Event event, EngineKind engine) {
    var limits = engine == EngineKind.MEMORY ? DirectedCluster.ROOMY : SHORT_LOGS;
    try (var cluster = new AgingCluster(engine, limits)) {
      List<List<Amounts>> ages =
          Stream.of(CYCLES, FURTHER_CYCLES - SAMPLES, FURTHER_CYCLES - SAMPLES)
              .map(cycles -> samplesAfter(cycles, event, cluster))
              .toList();
      int removedIdBytes = event == Event.NODES ? FURTHER_CYCLES * NODE_ID_BYTES : 0;
      return Amounts.grown(ages, COUNT_GROWTH_MAX, BYTES_GROWTH_MAX + removedIdBytes);
    }
  }

  private static List<Amounts> samplesAfter(int cycles, Event event, AgingCluster cluster) {
    IntStream.range(0, cycles).forEach(_ -> cluster.run(event));
    // Shards keep the records for retries for ten minutes.
    cluster.rest(event == Event.WRITERS ? Duration.ofMinutes(12) : Duration.ofSeconds(20));
    List<Amounts> samples = new ArrayList<>();
    while (samples.size() < SAMPLES) {
      cluster.run(event);
      cluster.rest(Duration.ofSeconds(2));
      var sample = new Amounts();
      cluster
          .nodes()
          .forEach(node -> sample.addAll(measure(cluster, node), " on node " + node.ordinal()));
      samples.add(sample);
    }
    return samples;
  }

  private static Amounts measure(AgingCluster cluster, SimNode node) {
    List<Object> roots = cluster.rootsOf(node);
    Amounts amounts = HeapCensus.of(roots, exceptRemovedNodes(node).and(GrowthTest::isCounted));
    addFiles(node.disk(), "", amounts);
    amounts.count("files of engines", node.engines().fileCount());
    node.replicas()
        .forEach(
            replica ->
                amounts.addBytes("pairs in engines", replica.machine().engine().pairBytes()));
    amounts.addAll(workOfStart(node), " at a start");
    return amounts;
  }

  /** The ids of removed nodes are exempt in the cluster's map, and nowhere else. */
  private static Predicate<Object> exceptRemovedNodes(SimNode node) {
    Set<Object> exempt = Collections.newSetFromMap(new IdentityHashMap<>());
    exempt.add(node.map().orElseThrow().removedNodes());
    return object -> {
      if (object instanceof ClusterState map) {
        exempt.add(map.removedNodes());
      }
      return !exempt.contains(object);
    };
  }

  /** Leaves out the simulated world, but not its wrappers around the parts of a node. */
  private static boolean isCounted(Object object) {
    return switch (object) {
      case Object _ when CLASSES_WITH_HIGH_LIMITS.contains(object.getClass().getSimpleName()) ->
          false;
      case StateMachine _,
          Engine _,
          EngineStore _,
          PeerNetwork _,
          NodePlatform _,
          ReplicaScheduler _ ->
          true;
      default -> !object.getClass().getName().startsWith(Scenario.class.getPackageName());
    };
  }

  private static void addFiles(SimDisk disk, String path, Amounts amounts) {
    List<String> children = disk.list(path);
    if (children.isEmpty()) {
      amounts.addFile(path, disk.bytes(path).length);
    }
    children.forEach(name -> addFiles(disk, path.isEmpty() ? name : path + "/" + name, amounts));
  }

  /** Recovers a copy of the log, as a restart of the node itself would hide its leaks. */
  private static Amounts workOfStart(SimNode node) {
    try (Wal wal = Wal.open(node.disk().copy(1), DirectedCluster.WAL)) {
      Amounts work = HeapCensus.of(wal, GrowthTest::isCounted);
      wal.recovered()
          .forEach(
              log ->
                  work.count("entries to replay", log.lastIndex() - log.base().position().index()));
      return work;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
