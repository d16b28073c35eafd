package dev.kvorum.kvnode.control.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.control.bootstrap.BootstrapSimulation.Fate;
import dev.kvorum.kvnode.control.bootstrap.BootstrapSimulation.Machine;
import dev.kvorum.kvnode.sim.world.PowerCut;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** safety rule 1: bootstrap happens once, whatever happens meanwhile. */
class ClusterFormationTest {

  /** Kept, as a logger without a reference forgets its level. */
  private static final Logger LOG = Logger.getLogger(ClusterFormation.class.getName());

  private final BootstrapSimulation bootstrapSimulation = new BootstrapSimulation(3);
  private final Machine first = bootstrapSimulation.machines.get(0);
  private final Machine second = bootstrapSimulation.machines.get(1);
  private final Machine third = bootstrapSimulation.machines.get(2);

  @BeforeAll
  static void beQuiet() {
    LOG.setLevel(Level.WARNING);
  }

  @Test
  void threeEmptyNodesBecomeOneCluster() throws IOException {
    bootstrapSimulation.startAll();
    bootstrapSimulation.rounds(4);
    assertEquals(1, bootstrapSimulation.clustersOnDisks().size());
    assertAllIn(bootstrapSimulation.clustersOnDisks().iterator().next());
  }

  @Test
  void nothingIsFormedWhileOneIsSilent() throws IOException {
    first.start();
    second.start();
    bootstrapSimulation.rounds(10);
    assertEquals(Set.of(), bootstrapSimulation.clustersOnDisks());
    for (Machine waiting : List.of(first, second)) {
      assertSays(waiting, "waits for 10.0.0.3:7080, which doesn't answer");
    }
    third.start();
    bootstrapSimulation.rounds(4);
    assertEquals(1, bootstrapSimulation.clustersOnDisks().size());
  }

  @Test
  void nodesThatWereToldOtherwiseFormNothingAndSaySo() throws IOException {
    second.plan = bootstrapSimulation.plan(8);
    bootstrapSimulation.startAll();
    bootstrapSimulation.rounds(10);
    assertEquals(Set.of(), bootstrapSimulation.clustersOnDisks());
    assertSays(first, "10.0.0.2:7080 was told --form=10.0.0.1:7080,");
    assertSays(first, "with 8 shards, engine memory and replication factor 3, and this node");
    assertSays(third, "10.0.0.2:7080 was told");
  }

  @Test
  void aRecordThatOnlyTheFirstHasIsFoundAgainAfterItsCrash() throws IOException {
    bootstrapSimulation.startAll();
    UUID cluster = formOnFirst();
    first.crash();
    second.round();
    assertEquals(Optional.empty(), second.cluster());
    first.start();
    bootstrapSimulation.rounds(2);
    assertAllIn(cluster);
  }

  /** Every node that has the record hands it out, not only the first. */
  @Test
  void aFirstThatWasWipedJoinsAndALateFounderGetsTheRecordFromAnother() throws IOException {
    bootstrapSimulation.startAll();
    UUID cluster = formOnFirst();
    second.round();
    assertEquals(Optional.of(cluster), second.cluster());
    first.wipe();
    first.start();
    second.kill();
    bootstrapSimulation.rounds(5);
    assertEquals(Optional.empty(), third.cluster());
    assertSays(first, "waits for 10.0.0.2:7080");
    second.start();
    bootstrapSimulation.rounds(3);
    assertAllIn(cluster);
    assertInstanceOf(BootstrapStatus.Founded.class, third.answer(third.id()));
    assertInstanceOf(BootstrapStatus.Member.class, third.answer(first.id()));
  }

  @Test
  void wipedMachinesFormNothingWhileAnyOtherHasData() throws IOException {
    bootstrapSimulation.startAll();
    bootstrapSimulation.rounds(4);
    UUID cluster = third.cluster().orElseThrow();
    first.wipe();
    second.wipe();
    third.kill();
    first.start();
    second.start();
    bootstrapSimulation.rounds(10);
    assertEquals(Set.of(cluster), bootstrapSimulation.clustersOnDisks());
    third.start();
    bootstrapSimulation.rounds(2);
    assertAllIn(cluster);
  }

  @Test
  void aMachineThatIsNotInTheListJoins() throws IOException {
    Machine fourth = bootstrapSimulation.another();
    fourth.start();
    fourth.round();
    first.start();
    second.start();
    third.start();
    fourth.round();
    assertSays(fourth, "none of the addresses that answer is this node");
    bootstrapSimulation.rounds(4);
    assertAllIn(first.cluster().orElseThrow());
  }

  @Test
  void oneMachineThatIsThereTwiceIsNamed() throws IOException {
    bootstrapSimulation.startAll();
    first.view.set(2, 1);
    first.round();
    assertSays(first, "10.0.0.2:7080 and 10.0.0.3:7080 are the same node");
  }

  /** At each step of the first, and of another that gets the record. */
  @Test
  void aPowerCutAtAnyStepOfAnyNodeLeadsToOneCluster() throws IOException {
    for (int victim = 0; victim < 3; victim++) {
      for (int step = 0; step < 40; step++) {
        var again = new BootstrapSimulation(3);
        again.startAll();
        again.rounds(1);
        again.machines.get(victim).disk.faults().cutPowerAfter(step);
        again.rounds(4);
        Set<UUID> before = again.clustersOnDisks();
        assertTrue(before.size() <= 1, before::toString);
        again.startAll();
        again.rounds(5);
        assertEquals(1, again.clustersOnDisks().size(), "victim " + victim + " step " + step);
        assertTrue(again.clustersOnDisks().containsAll(before));
      }
    }
  }

  /** The answer after the power cut is the one that others got a moment before it. */
  @Test
  void noNodeHearsOfARecordThatAPowerCutCouldLose() throws IOException {
    var record = bootstrapSimulation.plan(4).record(new UUID(1, 2), List.of(1L, 2L, 3L));
    for (int step = 0; step < 20; step++) {
      var disk = new SimDisk(step);
      var responder =
          new BootstrapResponder(
              1, Optional.of(bootstrapSimulation.plan(4)), Optional::empty, disk, "");
      disk.faults().cutPowerAfter(step);
      try {
        responder.keep(record);
      } catch (PowerCut e) {
        // At any step of writing it.
      }
      var said = BootstrapStatus.decode(responder.answer(2)).orElseThrow();
      disk.crash();
      disk.faults().repair();
      assertTrue(
          said instanceof BootstrapStatus.Empty
              || BootstrapResponder.recordFile(disk).read().isPresent(),
          "step " + step);
    }
  }

  /** Otherwise it would ask others to join, with the id of a founder. */
  @Test
  void aNodeThatIsNotToldAnyMoreGoesOnWhereItsPowerFailed() throws IOException {
    for (int step = 0; step < 40; step++) {
      var again = new BootstrapSimulation(3);
      again.startAll();
      again.rounds(1);
      Machine writing = again.machines.getFirst();
      writing.disk.faults().cutPowerAfter(step);
      writing.round();
      writing.crash();
      boolean hasRecord = BootstrapResponder.recordFile(writing.disk).read().isPresent();
      writing.isTold = false;
      writing.start();
      assertEquals(hasRecord, writing.cluster().isPresent(), "step " + step);
    }
  }

  /** The addresses lead to other machines on each of them. */
  @Test
  void twoThatTakeThemselvesForTheFirstFormOneClusterOrNone() throws IOException {
    look(second, List.of(1, 0, 2));
    bootstrapSimulation.startAll();
    bootstrapSimulation.rounds(10);
    assertEquals(Set.of(), bootstrapSimulation.clustersOnDisks());
    assertSays(first, "waits for 10.0.0.2:7080 to find this node at 10.0.0.1:7080");
    assertSays(second, "waits for 10.0.0.2:7080 to find this node at 10.0.0.1:7080");
  }

  /**
   * Each finds itself at the first address only now, and the other has said before that it follows.
   */
  @Test
  void answersFromBeforeANodeTookItselfForTheFirstDoNotCount() throws IOException {
    var two = new BootstrapSimulation(2);
    Machine one = two.machines.get(0);
    Machine other = two.machines.get(1);
    look(one, List.of(1, 0));
    two.startAll();
    two.rounds(1); // now each takes the other for the first
    look(one, List.of(0, 1));
    look(other, List.of(1, 0));
    two.between =
        (asking, asked) -> {
          if (asking == one && asked == other) {
            two.between = (_, _) -> Fate.ANSWERED;
            other.round();
            return Fate.LATE;
          }
          return Fate.ANSWERED;
        };
    one.round();
    two.rounds(5);
    assertTrue(two.clustersOnDisks().size() <= 1, () -> "two clusters");
  }

  @Test
  void atMostOneClusterFormsUnderFaultsAndAllNodesJoinIt() throws IOException {
    tellStories(150);
  }

  @Test
  @Tag("slow")
  void atMostOneClusterFormsUnderFaultsForManySeeds() throws IOException {
    tellStories(1_000);
  }

  private void tellStories(int seeds) throws IOException {
    for (int seed = 0; seed < Integer.getInteger("bootstrap.seeds", seeds); seed++) {
      new Story(seed).tell();
    }
  }

  /** Rounds of all nodes within each other, with losses, crashes, wiped disks and wrong names. */
  private static final class Story {

    private static final int EVENTS = 40;
    private static final int DEPTH_MAX = 4;

    private final int seed;
    private final SplittableRandom random;
    private final List<Integer> all;
    private final BootstrapSimulation bootstrapSimulation;
    private int depth;

    Story(int seed) {
      this.seed = seed;
      random = new SplittableRandom(seed);
      all = seed % 2 == 0 ? List.of(0, 1) : List.of(0, 1, 2);
      bootstrapSimulation = new BootstrapSimulation(all.size());
    }

    void tell() throws IOException {
      bootstrapSimulation.between = (_, _) -> meanwhile();
      for (int event = 0; event < EVENTS; event++) {
        happen();
        check();
      }
      bootstrapSimulation.between = (_, _) -> Fate.ANSWERED;
      for (Machine machine : bootstrapSimulation.machines) {
        machine.disk.faults().repair();
        look(machine, all);
      }
      bootstrapSimulation.startAll();
      bootstrapSimulation.rounds(6);
      check();
      Set<UUID> clusters = bootstrapSimulation.clustersOnDisks();
      for (Machine machine : bootstrapSimulation.machines) {
        assertEquals(
            clusters, Set.copyOf(machine.cluster().stream().toList()), () -> "seed " + seed);
      }
    }

    private Fate meanwhile() throws IOException {
      if (depth < DEPTH_MAX && random.nextInt(3) == 0) {
        depth++;
        happen();
        depth--;
      }
      return switch (random.nextInt(12)) {
        case 0 -> Fate.LOST;
        case 1 -> Fate.REPEATED;
        case 2, 3, 4 -> Fate.LATE;
        default -> Fate.ANSWERED;
      };
    }

    private void happen() throws IOException {
      Machine machine = bootstrapSimulation.machines.get(random.nextInt(all.size()));
      switch (random.nextInt(20)) {
        case 0 -> machine.kill();
        case 1 -> machine.crash();
        case 2 -> machine.disk.faults().cutPowerAfter(random.nextInt(20));
        case 3 -> wipe(machine);
        case 4 -> {
          List<Integer> order = new ArrayList<>(all);
          Collections.shuffle(order, new Random(random.nextLong()));
          look(machine, order);
        }
        case 5, 6, 7, 8, 9 -> machine.start();
        default -> machine.round();
      }
    }

    /**
     * Wipes a disk, unless only one has the record while another node may be about to get it: the
     * cluster would be lost, and found again.
     */
    private void wipe(Machine machine) throws IOException {
      int holders = 0;
      for (Machine other : bootstrapSimulation.machines) {
        holders += BootstrapResponder.recordFile(other.disk).read().isPresent() ? 1 : 0;
      }
      if (depth == 0 || holders == 0 || holders > 1) {
        machine.wipe();
      }
    }

    private void check() throws IOException {
      Set<UUID> clusters = bootstrapSimulation.clustersOnDisks();
      assertTrue(clusters.size() <= 1, () -> "seed " + seed + ": " + clusters);
    }
  }

  private static void look(Machine machine, List<Integer> order) {
    machine.view.clear();
    machine.view.addAll(order);
  }

  private UUID formOnFirst() throws IOException {
    bootstrapSimulation.rounds(1);
    first.round();
    assertEquals(Optional.empty(), second.cluster());
    return first.cluster().orElseThrow();
  }

  private void assertAllIn(UUID cluster) throws IOException {
    for (Machine machine : bootstrapSimulation.machines) {
      assertEquals(Optional.of(cluster), machine.cluster(), "machine " + machine.number);
    }
  }

  private static void assertSays(Machine machine, String words) {
    assertTrue(machine.waitsFor().contains(words), machine::waitsFor);
  }
}
