package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.MemberCommand.BeginMove;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.NodeCommand.NodeBooted;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDrained;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.meta.NodeCommand.NodeRemoved;
import dev.kvorum.kvnode.meta.NodeCommand.NodeUndrained;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.OperationCommand.Abort;
import dev.kvorum.kvnode.meta.OperationCommand.WantShards;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.RangeCommand.Unfreeze;
import dev.kvorum.kvnode.meta.RequestValidation;
import dev.kvorum.kvnode.meta.StopPermitCommand.GrantPermit;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Random events in a cluster: nodes die, come back, come back without their disks, and join;
 * operators want this and then that; and deposed leaders of meta propose too late.
 */
final class RandomFaults {

  private static final int NODES_MAX = 8;

  private final ModelCluster cluster;
  private final SplittableRandom random;
  private final Set<Long> wiped = new HashSet<>();

  /** The number of zones; 0 in clusters whose nodes name none. */
  private final int zones;

  private long nextNode = 1_000;

  RandomFaults(ModelCluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    zones = random.nextInt(4);
    cluster.state().nodes().forEach(this::boot);
  }

  void strike() {
    switch (random.nextInt(40)) {
      case 0, 1 -> cluster.stop(node().id());
      case 2, 3, 4, 5 -> comeBack(node());
      case 6 -> wipe(node());
      default -> {
        if (cluster.decides()) {
          ask();
        }
      }
    }
  }

  private void ask() {
    switch (random.nextInt(60)) {
      case 0 -> join(NodeJoined.NEXT_ORDINAL);
      case 1 -> drain(node().id());
      case 2, 3 -> cluster.commit(new NodeUndrained(node().id()));
      case 4 -> cluster.commit(new NodeRemoved(node().id()));
      case 5 -> wantShards();
      case 6 -> move();
      case 7 -> abort();
      case 8 ->
          cluster.commit(
              new GrantPermit(node().id(), cluster.now(), cluster.now() + random.nextInt(5_000)));
      case 9, 10, 11 -> repeatSomethingOld();
      case 12 -> keyspace();
      case 13, 14 -> replace();
      case 15, 16 -> compare(someShard(), _ -> random.nextInt(3) == 0);
      case 17 -> replicationFactor();
      default -> {}
    }
  }

  /** Starts all nodes that have a disk; nothing more is requested. */
  void end() {
    cluster.state().nodes().forEach(this::comeBack);
  }

  /** Leaders can be even only without suspects. */
  void clearSuspects() {
    cluster.state().shards().stream()
        .filter(shard -> !shard.suspects().isEmpty())
        .forEach(shard -> compare(shard, _ -> false));
  }

  private ShardDescriptor someShard() {
    List<ShardDescriptor> shards = cluster.state().shards();
    return shards.get(random.nextInt(shards.size()));
  }

  private NodeInfo node() {
    List<NodeInfo> nodes = cluster.state().nodes();
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void boot(NodeInfo node) {
    cluster.commit(
        new NodeBooted(node.id(), node.boot() + 1, node.address(), zone(node.ordinal())));
  }

  private String zone(int ordinal) {
    return zones == 0 ? "" : "zone-" + ordinal % zones;
  }

  private void comeBack(NodeInfo node) {
    if (!wiped.contains(node.id()) && !cluster.up.contains(node.id())) {
      cluster.start(node.id());
      if (cluster.decides()) {
        boot(node);
      }
    }
  }

  /** A disk is lost, if that alone loses no data; its node joins as another. */
  private void wipe(NodeInfo node) {
    boolean bearable =
        cluster.decides()
            && wiped.stream().allMatch(cluster.state()::isEmpty)
            && cluster.groups.values().stream().allMatch(group -> bearsWithout(group, node.id()));
    if (bearable) {
      cluster.stop(node.id());
      wiped.add(node.id());
      if (cluster.decides()) {
        join(node.ordinal());
      }
    }
  }

  private boolean bearsWithout(ModelGroup group, long node) {
    Set<Long> others = new HashSet<>(cluster.up);
    others.remove(node);
    return group.bears(others, ModelCluster.RULES);
  }

  private void join(int ordinal) {
    if (cluster.state().nodes().size() < NODES_MAX) {
      long id = nextNode++;
      int zone = ordinal == NodeJoined.NEXT_ORDINAL ? (int) id : ordinal;
      cluster.commit(new NodeJoined(id, ordinal, 1, "joined-" + id + ":7080", zone(zone)));
      cluster.start(id);
    }
  }

  private void drain(long node) {
    if (RequestValidation.drain(cluster.state(), node).isEmpty()) {
      cluster.commit(new NodeDrained(node));
    }
  }

  private void wantShards() {
    int shards = random.nextInt(16) == 0 ? random.nextInt(1, 257) : random.nextInt(1, 20);
    cluster.commit(
        new WantShards(
            ClusterState.DEFAULT_KEYSPACE,
            shards,
            "somebody asked for it",
            OperationImpact.NONE,
            cluster.now()));
  }

  /** Of all keyspaces alike, as the checks at rest expect. */
  private void replicationFactor() {
    int replicas = 1 + 2 * random.nextInt(3);
    ClusterState state = cluster.state();
    if (state.keyspaces().stream()
            .allMatch(
                each -> KeyspaceValidation.replicationFactor(state, each.id(), replicas).isEmpty())
        && wiped.stream().allMatch(state::isEmpty)) {
      state
          .keyspaces()
          .forEach(
              each ->
                  cluster.commit(new KeyspaceCommand.SetReplicationFactor(each.id(), replicas)));
    }
  }

  /** Makes a keyspace, or drops or restores one. */
  private void keyspace() {
    ClusterState state = cluster.state();
    Keyspace some = state.keyspaces().get(random.nextInt(state.keyspaces().size()));
    if (some.isDropped()) {
      cluster.commit(new KeyspaceCommand.Undrop(some.id(), cluster.now()));
    } else if (some.id() != Keyspace.FIRST) {
      cluster.commit(new KeyspaceCommand.Drop(some.id(), random.nextInt(2), cluster.now()));
    } else {
      new InitialPlacement(state, _ -> true)
          .choose(random.nextInt(1, 4), some.replicationFactor())
          .ifPresent(
              shards ->
                  cluster.commit(
                      new KeyspaceCommand.Create(
                          "made-" + random.nextInt(4),
                          some.engine(),
                          shards.stream().map(KeyspaceCommand.ShardNodes::new).toList(),
                          0,
                          0,
                          0,
                          cluster.now())));
    }
  }

  private void compare(ShardDescriptor shard, Predicate<Placement> differs) {
    if (!shard.isMeta()) {
      cluster.commit(
          new ComparisonCommand.Compared(
              ComparisonCommand.Attempt.of(cluster.state(), shard),
              cluster.now(),
              shard.voters().stream().filter(differs).map(Placement::replica).toList(),
              List.of()));
    }
  }

  /** Only a replacement from an old log needs the balancer: a node carries out a new one. */
  private void replace() {
    ShardDescriptor shard = someShard();
    Placement old = shard.replicas().get(random.nextInt(shard.replicas().size()));
    if (RequestValidation.replace(cluster.state(), shard.id(), old.node()).isEmpty()) {
      cluster.replay(
          new MemberCommand.BeginReplace(
              shard.id(), shard.epoch(), old.replica(), "asked", cluster.now()));
    }
  }

  private void move() {
    ShardDescriptor shard = someShard();
    long from = shard.nodes().get(random.nextInt(shard.nodes().size()));
    long to = node().id();
    if (RequestValidation.move(cluster.state(), shard.id(), from, to).isEmpty()) {
      cluster.commit(
          new BeginMove(
              shard.id(), shard.epoch(), from, to, OperationCause.ASKED, "asked", cluster.now()));
    }
  }

  private void abort() {
    List<Operation> running = cluster.state().operations();
    if (!running.isEmpty()) {
      Operation operation = running.get(random.nextInt(running.size()));
      if (RequestValidation.abort(cluster.state(), operation.id()).isEmpty()) {
        cluster.commit(
            operation instanceof Operation.Merge
                ? new Unfreeze(operation.id(), cluster.now())
                : new Abort(operation.id(), "asked", OperationImpact.NONE, cluster.now()));
      }
    }
  }

  /** As a deposed leader of meta would, or one that heard no answer. */
  private void repeatSomethingOld() {
    List<MetaCommand.StateChange> past = cluster.committed;
    MetaCommand.StateChange old = past.get(random.nextInt(past.size()));
    boolean operators =
        old instanceof NodeDrained
            || old instanceof WantShards
            || old instanceof NodeUndrained
            || old instanceof KeyspaceCommand;
    if (!operators) {
      cluster.commit(old);
    }
  }
}
