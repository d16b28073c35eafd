package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.process.NodeServer;
import dev.kvorum.kvnode.process.ProcessCluster;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.sim.tests.DrawnHistory;
import dev.kvorum.kvnode.sim.tests.SalvageHistory;
import dev.kvorum.kvnode.sim.tests.SalvageHistory.Disk;
import dev.kvorum.kvnode.sim.tests.WriteLedger;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Salvages the disks of a {@link DrawnHistory}, and restores many subsets of them. No disk of such
 * a history goes back in time, so the order of all copies is known, and a refusal fails the test.
 */
@Tag("process")
@Tag("slow")
@Timeout(900)
class SalvagePropertyTest {

  private static final int LARGER_SUBSETS = 100;

  /** These also go through the command {@code kv backup plan}, which reads all manifests anew. */
  private static final int PLANNED_SUBSETS = 10;

  @TempDir private Path folder;

  /**
   * Seed 0 has a deposed leader before a merge, and seed 1 a split after a merge. {@code
   * -Dsalvage.from=N -Dsalvage.seeds=M} chooses other seeds.
   */
  static LongStream seeds() {
    long from = Long.getLong("salvage.from", 0);
    return LongStream.range(from, from + Long.getLong("salvage.seeds", 16));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void ruleB15_aRestoreHasEveryAcknowledgedWriteOfItsDisks(long seed) throws Exception {
    WriteLedger ledger;
    List<Disk> disks;
    try (SalvageHistory history = DrawnHistory.of(seed)) {
      ledger = history.ledger();
      disks = history.disks();
    }
    var bench = new SalvageBench(folder, disks);
    List<List<Disk>> subsets = subsets(disks, new Random(seed));
    for (List<Disk> subset : subsets) {
      SalvageBench.Restored restored = bench.read(subset);
      String what = "seed %d, disks %s:%n%s".formatted(seed, subset, restored.said());
      assertHasTheirWrites(restored.values(), subset, ledger, what);
      assertEquals(restored.values(), bench.read(subset.reversed()).values(), what);
    }
    for (List<Disk> subset : subsets.reversed().subList(0, PLANNED_SUBSETS)) {
      Typed plan = new Typed();
      int exitCode = plan.run(bench.command("plan", subset, "--incomplete"));
      assertTrue(exitCode == 0 || plan.err().contains("add --without-keyspace="), plan::err);
    }
    List<Disk> last = subsets.getLast();
    assertEquals(bench.read(last).values(), restoreIntoANode(bench, last));

    bench.forgetEvidence();
    for (List<Disk> subset : subsets) {
      checkAsOfEarlierRelease(bench, subset, ledger, "seed %d, disks %s".formatted(seed, subset));
    }
  }

  /**
   * Such salvages may leave the order open, but never lose a write of the first keyspace unseen.
   */
  private static void checkAsOfEarlierRelease(
      SalvageBench bench, List<Disk> disks, WriteLedger ledger, String what) throws Exception {
    try {
      SalvageBench.Restored restored = bench.read(disks);
      if (!restored.said().contains("keyspace default has two copies")) {
        assertHasTheirWrites(
            restored.values().get("default"),
            Keyspace.FIRST,
            disks,
            ledger,
            what + restored.said());
      }
    } catch (CommandFailedException refusal) {
      assertTrue(disks.size() > 1 && refusal.advice().startsWith("Salvage the disks again"), what);
    }
  }

  /** All single disks, all pairs, each three in a row, and then random subsets. */
  private static List<List<Disk>> subsets(List<Disk> disks, Random random) {
    List<List<Disk>> subsets = new ArrayList<>();
    for (int i = 0; i < disks.size(); i++) {
      subsets.add(List.of(disks.get(i)));
      subsets.add(disks.subList(Math.max(0, i - 2), i + 1));
      for (int j = 0; j < i; j++) {
        subsets.add(List.of(disks.get(j), disks.get(i)));
      }
    }
    for (int i = 0; i < LARGER_SUBSETS; i++) {
      List<Disk> shuffled = new ArrayList<>(disks);
      Collections.shuffle(shuffled, random);
      subsets.add(shuffled.subList(0, random.nextInt(3, 8)));
    }
    return subsets;
  }

  /**
   * The keyspaces are those of the newest map. Each key has the newest acknowledged write that one
   * of the disks has, or a later write. So a further disk can't make a key older either.
   */
  static void assertHasTheirWrites(
      Map<String, Map<String, String>> values, List<Disk> disks, WriteLedger ledger, String what) {
    ClusterState map =
        disks.stream()
            .map(Disk::map)
            .max(Comparator.comparingLong(ClusterState::version))
            .orElseThrow();
    List<Keyspace> serving = map.keyspaces().stream().filter(Keyspace::hasPlainName).toList();
    assertEquals(
        serving.stream().map(Keyspace::name).sorted().toList(), List.copyOf(values.keySet()), what);
    for (Keyspace keyspace : serving) {
      assertHasTheirWrites(values.get(keyspace.name()), keyspace.id(), disks, ledger, what);
    }
  }

  private static void assertHasTheirWrites(
      Map<String, String> values,
      long keyspace,
      List<Disk> disks,
      WriteLedger ledger,
      String what) {
    for (WriteLedger.Key key : ledger.keysOf(keyspace)) {
      int newest =
          disks.stream().mapToInt(disk -> disk.applied().getOrDefault(key, -1)).max().orElseThrow();
      List<Optional<String>> allowed = ledger.valuesFrom(key, newest);
      Optional<String> value = Optional.ofNullable(values.get(key.text()));
      assertTrue(
          allowed.contains(value),
          () -> "%s has %s, and not one of %s; %s".formatted(key, value, allowed, what));
    }
  }

  private Map<String, Map<String, String>> restoreIntoANode(SalvageBench bench, List<Disk> disks)
      throws IOException {
    int port = FreePorts.first(3);
    Map<String, String> flags =
        Map.of(
            "data", folder.resolve("new").toString(),
            "form", "127.0.0.1:" + (port + 2),
            "client-port", Integer.toString(port),
            "admin-port", Integer.toString(port + 1),
            "peer-port", Integer.toString(port + 2));
    NodeServer node = NodeServer.start(ConfigReader.read(flags, Map.of()));
    try {
      ProcessCluster.await(
          "the node is ready", () -> node.control().status().phase() == NodeControl.Phase.READY);
      JsonNode result =
          Manifest.JSON.readTree(
              kv(port, bench.command("restore", disks, "--all", "--incomplete", "--json")));
      Map<String, Map<String, String>> values = new TreeMap<>();
      for (String keyspace : result.findValuesAsText("keyspace")) {
        values.put(keyspace, new TreeMap<>());
        for (String line : kv(port, "scan", "--json", "--keyspace=" + keyspace).lines().toList()) {
          JsonNode row = Manifest.JSON.readTree(line);
          values.get(keyspace).put(row.path("key").asText(), row.path("value").asText());
        }
      }
      return values;
    } finally {
      node.stop();
    }
  }

  private static String kv(int port, String... words) {
    Typed kv =
        Typed.with("KVORUM_ENDPOINTS", "127.0.0.1:" + port)
            .and("KVORUM_ADMIN", "127.0.0.1:" + (port + 1));
    assertEquals(0, kv.run(words), kv::err);
    return kv.out();
  }
}
