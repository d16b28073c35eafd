package dev.kvorum.kvnode.control.bootstrap;

import dev.kvorum.kvnode.control.JoinClient;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.NodeIdentityStore;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.sim.world.PowerCut;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Machines that were told to form a cluster, with the production rules, and disks that lose what
 * was not forced. Every question to another machine goes through {@link #between}, where a test may
 * let anything happen.
 */
final class BootstrapSimulation {

  final List<Machine> machines = new ArrayList<>();
  private final List<PeerAddress> addresses = new ArrayList<>();
  private final Map<UUID, ClusterState> clusters = new HashMap<>();
  private long lastId = 100;

  /** Runs before each question to another machine. */
  Between between = (_, _) -> Fate.ANSWERED;

  interface Between {
    Fate ask(Machine asking, Machine asked) throws IOException;
  }

  enum Fate {
    ANSWERED,
    /** The answer was given before everything that happens meanwhile, and arrives after it. */
    LATE,
    LOST,
    /** It is asked twice, and answers both times. */
    REPEATED
  }

  /** The process was ended in the middle of its work. */
  private static final class Ended extends RuntimeException {}

  BootstrapSimulation(int nodes) {
    for (int number = 0; number < nodes; number++) {
      addresses.add(new PeerAddress("10.0.0." + (number + 1), 7080));
    }
    for (int number = 0; number < nodes; number++) {
      machines.add(new Machine(number, plan(4)));
    }
  }

  BootstrapPlan plan(int shards) {
    return new BootstrapPlan(addresses, shards, EngineKind.MEMORY, addresses.size() < 3 ? 1 : 3);
  }

  /** Adds a machine that is not in the list. */
  Machine another() {
    var machine = new Machine(machines.size(), plan(4));
    machines.add(machine);
    return machine;
  }

  void startAll() throws IOException {
    for (Machine machine : machines) {
      machine.start();
    }
  }

  /** Each machine in turn looks at the others, so many times. */
  void rounds(int count) throws IOException {
    for (int round = 0; round < count; round++) {
      for (Machine machine : machines) {
        machine.round();
      }
    }
  }

  /** All clusters of which any disk has a part, whether its machine runs or not. */
  Set<UUID> clustersOnDisks() throws IOException {
    Set<UUID> found = new TreeSet<>();
    for (Machine machine : machines) {
      BootstrapResponder.recordFile(machine.disk)
          .read()
          .ifPresent(record -> found.add(record.clusterId()));
      machine.cluster().ifPresent(found::add);
    }
    return found;
  }

  final class Machine {

    final int number;
    final SimDisk disk;
    BootstrapPlan plan;
    boolean isTold = true;

    /** The number of the machine that it finds at each address. */
    final List<Integer> view = new ArrayList<>();

    private Optional<Process> process = Optional.empty();

    Machine(int number, BootstrapPlan plan) {
      this.number = number;
      this.plan = plan;
      disk = new SimDisk(number);
      for (int place = 0; place < addresses.size(); place++) {
        view.add(place);
      }
    }

    boolean runs() {
      return process.isPresent();
    }

    long id() {
      return process.orElseThrow().home.identity().nodeId();
    }

    void start() throws IOException {
      if (process.isEmpty()) {
        try {
          var next = new Process(this);
          process = Optional.of(next);
          next.bootstrap.resume();
        } catch (PowerCut e) {
          crash();
        }
      }
    }

    void kill() {
      process = Optional.empty();
      disk.kill();
      disk.faults().repair();
    }

    void crash() {
      process = Optional.empty();
      disk.crash();
      disk.faults().repair();
    }

    void wipe() {
      process = Optional.empty();
      disk.wipe();
      disk.faults().repair();
    }

    void round() throws IOException {
      Optional<Process> before = process;
      if (isTold && before.isPresent() && before.get().membership.cluster().isEmpty()) {
        try {
          before.get().bootstrap.round(plan);
        } catch (PowerCut e) {
          crash();
        } catch (Ended e) {
          // Another event has ended it meanwhile.
        }
      }
    }

    /** The cluster on its disk. */
    Optional<UUID> cluster() throws IOException {
      return process
          .map(running -> running.membership.cluster().map(ClusterState::clusterId))
          .orElse(clusterAtRest());
    }

    private Optional<UUID> clusterAtRest() throws IOException {
      return disk.exists("node.json")
          ? NodeIdentityStore.open(disk.copy(0), disk.machineBoot(), () -> 1)
              .identity()
              .clusterId()
              .map(UUID::fromString)
          : Optional.empty();
    }

    String waitsFor() {
      return process.orElseThrow().bootstrap.detail();
    }

    BootstrapStatus answer(long asking) {
      return BootstrapStatus.decode(process.orElseThrow().responder.answer(asking)).orElseThrow();
    }
  }

  /** The part of {@code Node} that forms and joins clusters. */
  private final class Process {

    final Machine machine;
    final NodeIdentityStore home;
    final DiskMembership membership;
    final BootstrapResponder responder;
    final ClusterFormation bootstrap;

    Process(Machine machine) throws IOException {
      this.machine = machine;
      home = NodeIdentityStore.open(machine.disk, machine.disk.machineBoot(), () -> ++lastId);
      membership = DiskMembership.of(machine.disk, home, Optional.empty(), FeatureLevel.NEWEST);
      long id = home.identity().nodeId();
      Optional<BootstrapPlan> plan = Optional.of(machine.plan).filter(_ -> machine.isTold);
      responder = new BootstrapResponder(id, plan, this::cluster, machine.disk, "");
      bootstrap =
          new ClusterFormation(
              id,
              plan,
              responder,
              this::look,
              new ClusterFormation.NodeHooks(this::joining, this::belongs, "0.0.0.0"));
    }

    private Optional<ClusterState> cluster() {
      return membership.cluster().map(state -> clusters.get(state.clusterId()));
    }

    private Map<PeerAddress, BootstrapPeer> look(List<PeerAddress> places) {
      Map<PeerAddress, BootstrapPeer> seen = new LinkedHashMap<>();
      try {
        for (PeerAddress place : places) {
          Machine asked = machines.get(machine.view.get(places.indexOf(place)));
          BootstrapPeer early = sighting(asked);
          Fate fate = between.ask(machine, asked);
          if (!machine.process.equals(Optional.of(this))) {
            throw new Ended();
          }
          seen.put(
              place,
              switch (fate) {
                case ANSWERED -> sighting(asked);
                case LATE -> early;
                case REPEATED -> {
                  sighting(asked);
                  yield sighting(asked);
                }
                case LOST -> new BootstrapPeer.Silent("the connection ended before an answer");
              });
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return seen;
    }

    private BootstrapPeer sighting(Machine asked) {
      return asked.runs()
          ? new BootstrapPeer.Answered(asked.answer(home.identity().nodeId()))
          : new BootstrapPeer.Silent("Connection refused");
    }

    /** The cluster accepts every node at once. */
    private JoinClient joining(UUID cluster, Consumer<ClusterState> takenIn) {
      long id = home.identity().nodeId();
      var who = new NodeJoined(id, NodeJoined.NEXT_ORDINAL, 1, "10.0.0." + machine.number, "");
      clusters.computeIfPresent(cluster, (_, state) -> who.applyUnversioned(state));
      takenIn.accept(clusters.get(cluster));
      return new JoinClient(who, Optional.of(cluster), List::of, (_, _, _) -> {}, takenIn);
    }

    private void belongs(ClusterState state) {
      clusters.putIfAbsent(state.clusterId(), state);
      try {
        membership.join(state, SyncPolicy.ALWAYS);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
