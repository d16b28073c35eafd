package dev.kvorum.kvnode.sim.users;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.UserCommand;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.clients.MetaClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A heavy and a light user share a keyspace. While the faults last, the heavy user floods one node
 * after another, and the light user sends a few requests to the same node.
 */
public final class TwoUsers {

  public static final String KEYSPACE = "shared";
  public static final String HEAVY = "heavy";
  public static final String LIGHT = "light";

  /** The {@link HeapBudget} of each node. The reserves are parts of it, so they are small too. */
  private static final long BUDGET_BYTES = 16 << 20;

  private static final int SHARDS = 2;
  private static final int JUDGED_FLOODS = 2;
  private static final long FLOOD_NANOS_MAX = 1_500 * MILLI;
  private static final long PAUSE_NANOS_MAX = 4 * SECOND;

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final SimUser heavy;
  private final SimUser light;

  /** The nodes must not have started yet, because they get a small heap. */
  public TwoUsers(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    nodes.forEach(node -> node.heap.resize(BUDGET_BYTES));
    var watches = new UserWatches();
    heavy =
        new SimUser(
            new SimUser.Habits(HEAVY, 256 << 10, 32, 3 * SECOND), context, watches, random.split());
    light =
        new SimUser(new SimUser.Habits(LIGHT, 20 << 10, 0, 0), context, watches, random.split());
  }

  public void begin() {
    setUpLater();
  }

  private void setUpLater() {
    context
        .events()
        .after(
            random.nextLong(100 * MILLI),
            () -> {
              if (isSetUp()) {
                floodLater(random.nextLong(SECOND));
              } else if (context.hasRequests()) {
                SimNode node = MetaClient.someNode(nodes, random);
                node.after(node.shortly(), () -> node.map().ifPresent(map -> setUp(node, map)));
                setUpLater();
              }
            });
  }

  private void setUp(SimNode node, ClusterState map) {

    long revision = map.access().revision();
    missingUser(map)
        .map(name -> new UserCommand.PutUser(revision, name, List.of(), AdminLevel.NONE))
        .ifPresent(command -> MetaClient.propose(node, command));
    MetaClient.createKeyspace(node, KEYSPACE, mode(), SHARDS);
  }

  private static Optional<String> missingUser(ClusterState map) {
    return Stream.of(HEAVY, LIGHT).filter(name -> map.access().user(name).isEmpty()).findFirst();
  }

  private boolean isSetUp() {
    return ConvergenceChecker.newest(nodes)
        .filter(map -> missingUser(map).isEmpty() && map.keyspace(KEYSPACE).isPresent())
        .isPresent();
  }

  private KeyspaceMode mode() {
    return context.scenario().sharesLeaderlessKeyspace()
        ? KeyspaceMode.LEADERLESS
        : KeyspaceMode.RAFT;
  }

  private void floodLater(long nanos) {
    context
        .events()
        .after(
            nanos,
            () -> {
              if (context.hasFaults()) {
                someServingNode()
                    .ifPresentOrElse(this::floodBriefly, () -> floodLater(100 * MILLI));
              }
            });
  }

  private void floodBriefly(SimNode node) {
    Load load = someFlood();
    SimFlood flood = flood(node, load);
    flood.begin(nodes, lightClient(node, load)::afterWave);
    context
        .events()
        .after(
            random.nextLong(FLOOD_NANOS_MAX),
            () -> {
              flood.end();
              floodLater(random.nextLong(PAUSE_NANOS_MAX));
            });
  }

  /**
   * Judges floods in the healed cluster, unless the faults have kept the keyspace from serving. A
   * keyspace is never founded if the cluster has lost too many nodes for its replicas.
   */
  public void drill() {
    if (isSetUp() && !ConvergenceChecker.newestMap(nodes).isFounding(KEYSPACE)) {
      var drill = new FloodDrill(context, nodes, this);
      for (int i = 0; i < JUDGED_FLOODS; i++) {
        someServingNode().ifPresent(node -> drill.judge(node, someFlood()));
      }
    }
  }

  private Optional<SimNode> someServingNode() {
    List<SimNode> serving = SimNode.thoseUp(nodes).stream().filter(TwoUsers::serves).toList();
    return serving.isEmpty()
        ? Optional.empty()
        : Optional.of(serving.get(random.nextInt(serving.size())));
  }

  private static boolean serves(SimNode node) {
    return node.map()
        .filter(map -> map.node(node.id()).isPresent() && !map.shardsOf(KEYSPACE).isEmpty())
        .isPresent();
  }

  private Load someFlood() {
    return Stream.generate(this::someLoad)
        .filter(load -> load.requests > 0)
        .findFirst()
        .orElseThrow();
  }

  Load someLoad() {
    List<Load> loads =
        Stream.of(Load.values())
            .filter(load -> mode() == KeyspaceMode.RAFT || !load.needsRaft())
            .toList();
    return loads.get(random.nextInt(loads.size()));
  }

  SimFlood flood(SimNode node, Load load) {
    return new SimFlood(context, node, heavy, load);
  }

  LightClient lightClient(SimNode node, Load load) {
    return new LightClient(context, node, light, load, random.split());
  }
}
