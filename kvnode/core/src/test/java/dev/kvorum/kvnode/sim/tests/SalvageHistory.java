package dev.kvorum.kvnode.sim.tests;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.RestoreCommand;
import dev.kvorum.kvnode.meta.balance.InitialPlacement;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * A simulated cluster of five nodes that keeps copies of its disks, for the tests of salvages.
 * {@link DrawnHistory} draws its steps from a seed.
 */
public final class SalvageHistory implements AutoCloseable {

  public static final String DEFAULT = ClusterState.DEFAULT_KEYSPACE;
  public static final List<String> KEYS = IntStream.range(0, 32).mapToObj(i -> "k" + i).toList();

  /** Hours are short in the simulation, but no history lasts for so many. */
  public static final int KEPT_HOURS = 100_000;

  /**
   * @param map that its node knew
   * @param applied see {@link WriteLedger#appliedAt}
   */
  public record Disk(
      String name, DiskImage image, ClusterState map, Map<WriteLedger.Key, Integer> applied) {
    @Override
    public String toString() {
      return name;
    }
  }

  private final DirectedCluster cluster;
  private final EngineKind engine;
  private final WriteLedger ledger = new WriteLedger();
  private final List<Disk> disks = new ArrayList<>();
  private int values;

  public SalvageHistory(EngineKind engine, int shards) {
    this(engine, shards, DirectedCluster.ROOMY);
  }

  SalvageHistory(EngineKind engine, int shards, ReplicaContext.Limits limits) {
    this.engine = engine;
    cluster =
        DirectedCluster.of(new Scenario.Shape(5, shards, 3, engine), limits, DirectedCluster.WAL);
    cluster.raiseLevel();
    cluster.pass(6_000);
  }

  public DirectedCluster cluster() {
    return cluster;
  }

  public WriteLedger ledger() {
    return ledger;
  }

  public List<Disk> disks() {
    return disks;
  }

  public ShardDescriptor shard(int number) {
    return cluster.shards().get(number);
  }

  public List<SimNode> nodesOf(ShardDescriptor shard) {
    return cluster.nodes().stream()
        .filter(node -> shard.votingNodes().contains(node.id()))
        .toList();
  }

  /** A node that has one of two shards, and not the other. */
  public SimNode nodeWithOnly(int shard) {
    return nodesOf(shard(shard)).stream()
        .filter(node -> !nodesOf(shard(1 - shard)).contains(node))
        .findFirst()
        .orElseThrow();
  }

  public List<Disk> keepAll(String moment) {
    return cluster.nodes().stream().map(node -> keep(moment, node)).toList();
  }

  public Disk keep(String moment, SimNode node) {
    String name = "%d-%s-node%d".formatted(disks.size(), moment, node.ordinal());
    disks.add(new Disk(name, node.image(), node.map().orElseThrow(), ledger.appliedAt(node)));
    return disks.getLast();
  }

  /** Puts a new value to each key, and lets the followers apply them. */
  public void put(String keyspace, List<String> keys) {
    keys.forEach(key -> send(keyspace, key, Optional.of(nextValue())));
    cluster.pass(300);
  }

  public void delete(String keyspace, String key) {
    send(keyspace, key, Optional.empty());
  }

  private void send(String keyspace, String name, Optional<String> value) {
    String key = keyOf(keyspace, name).text();
    Command command =
        value.<Command>map(text -> Commands.put(key, text)).orElse(Commands.delete(key));
    OptionalLong version =
        switch (cluster.ask(
            client(), (store, deadline) -> store.write(keyspace, command, deadline))) {
          case Outcome.Created created -> OptionalLong.of(created.version());
          case Outcome.Replaced replaced -> OptionalLong.of(replaced.version());
          case Outcome.Deleted deleted -> OptionalLong.of(deleted.version());
          default -> OptionalLong.empty();
        };
    ledger.add(keyOf(keyspace, name), value, version);
  }

  /**
   * Cuts the leader of a shard off from the other replicas, and gives it writes that it can't
   * commit.
   */
  public SimNode depose(ShardDescriptor shard, int writes) {
    SimNode leader = cluster.leaderOf(shard.id());
    cluster.network().blockShard(leader, shard.id());
    List<String> own = keysIn(shard.range());
    for (int i = 0; i < writes && !own.isEmpty(); i++) {
      String key = own.get(i % own.size());
      String value = nextValue();
      cluster.offer(leader, shard.id(), Commands.put(key, value));
      ledger.add(keyOf(DEFAULT, key), Optional.of(value), OptionalLong.empty());
    }
    cluster.pass(20);
    return leader;
  }

  public static List<String> keysIn(HashRange range) {
    return KEYS.stream().filter(key -> range.contains(Commands.delete(key).hash())).toList();
  }

  /** The node loses its disk, and joins as a new one. */
  public void replace(SimNode node) {
    cluster.network().endRestriction(node);
    RecoveryCommand.loseDisks(cluster, List.of(node));
    awaitRest();
  }

  public void reshard(int shards) {
    cluster.reshard(shards);
    awaitRest();
  }

  /** Two of the three replicas of a shard are lost, and the shards go on from their survivors. */
  void recover(ShardDescriptor shard, Runnable whileLost) {
    RecoveryCommand.loseDisks(cluster, nodesOf(shard).subList(0, 2));
    var command = new RecoveryCommand(cluster);
    cluster.until("a shard is fenced", () -> !cluster.map().fencedShardsOf(DEFAULT).isEmpty());
    whileLost.run();
    cluster.until("the keyspace has recovered", command::isDone);
    cluster.pass(1_000);
    noteValues(DEFAULT);
  }

  public void create(String keyspace, KeyspaceMode mode) {
    List<List<Long>> places =
        new InitialPlacement(cluster.map(), _ -> true).choose(2, 3).orElseThrow();
    cluster.createKeyspace(keyspace, engine, places, mode);
    cluster.until("it serves", () -> cluster.isServing(keyspace));
    awaitRest();
  }

  /** A restore of an empty backup takes the name of a keyspace. */
  void replaceKeyspace(String keyspace, Runnable whileLoading) {
    List<KeyspaceCommand.ShardNodes> places =
        new InitialPlacement(cluster.map(), _ -> true)
            .choose(2, 3).orElseThrow().stream().map(KeyspaceCommand.ShardNodes::new).toList();
    long atMillis = 1_000_000L + values;
    var create = new KeyspaceCommand.Create(keyspace, engine, places, 0, 0, 0, atMillis);
    cluster.propose(new RestoreCommand.Begin(create, 0, true));
    awaitRest();
    whileLoading.run();
    long id = cluster.map().keyspaceMadeAt(keyspace, atMillis).orElseThrow().id();
    cluster.propose(new RestoreCommand.Replace(id, KEPT_HOURS, atMillis));
    cluster.until("it has the name", () -> cluster.map().keyspace(id).orElseThrow().hasPlainName());
    awaitRest();
  }

  /** Returns the id of the keyspace. Without hours it is deleted for good. */
  public long drop(String keyspace, int keepHours) {
    long id = idOf(keyspace);
    cluster.propose(new KeyspaceCommand.Drop(id, keepHours, 1_000_000));
    cluster.until("its name is free", () -> cluster.map().keyspace(keyspace).isEmpty());
    awaitRest();
    return id;
  }

  public void undrop(long keyspace) {
    cluster.propose(new KeyspaceCommand.Undrop(keyspace, 1_000_000));
    cluster.until(
        "it is back", () -> cluster.map().keyspace(keyspace).orElseThrow().hasPlainName());
    awaitRest();
  }

  /** A recovery counts as a write of each key. */
  private void noteValues(String keyspace) {
    for (String key : KEYS) {
      byte[] bytes = SimClient.bytes(key);
      Outcome read =
          cluster.ask(
              client(),
              (store, deadline) -> store.read(keyspace, bytes, Consistency.LINEARIZABLE, deadline));
      ledger.add(
          keyOf(keyspace, key),
          read instanceof Outcome.Found found
              ? Optional.of(new String(found.value(), UTF_8))
              : Optional.empty(),
          OptionalLong.empty());
    }
  }

  /** Waits until no operation runs, and each shard has three replicas on living nodes. */
  public void awaitRest() {
    cluster.pass(1_000);
    for (int second = 0; !isAtRest(cluster.map()); second++) {
      if (second == 300) {
        throw new AssertionError("the cluster never rests: " + cluster.map());
      }
      cluster.pass(1_000);
    }
    cluster.pass(500);
  }

  private static boolean isAtRest(ClusterState map) {
    return map.operations().isEmpty()
        && map.shards().stream()
            .filter(shard -> !map.keyspace(shard.keyspace()).map(Keyspace::isDropped).orElse(true))
            .allMatch(
                shard ->
                    shard.isSettled()
                        && shard.voters().size() == 3
                        && shard.votingNodes().stream().noneMatch(map::isDead));
  }

  /** The leader of meta has the newest map. */
  private SimNode client() {
    return cluster.leaderOf(ShardDescriptor.META);
  }

  /** The checkers of the simulation need keys that differ between keyspaces. */
  private WriteLedger.Key keyOf(String keyspace, String name) {
    long id = idOf(keyspace);
    return new WriteLedger.Key(id, id == Keyspace.FIRST ? name : name + "-" + id);
  }

  private long idOf(String keyspace) {
    return cluster.map().keyspace(keyspace).orElseThrow().id();
  }

  private String nextValue() {
    return "v" + values++;
  }

  @Override
  public void close() {
    cluster.close();
  }
}
