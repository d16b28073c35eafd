package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The disk and heap that nodes have left, after the moves, splits and merges that are under way.
 * Its reasons have no numbers that vary, as each new reason is logged.
 */
public final class NodeRoom {
  /** Above this {@link #diskFill} a node gives replicas away. */
  private static final double FILL_HIGH = 0.9;

  /** Balancing fills a node only this far. The gap keeps replicas from going back and forth. */
  private static final double FILL_LOW = 0.75;

  /** What the nodes have reported. */
  public interface Reports {
    NodeCapacity capacity(long node);

    /** 0 if it is unknown. */
    long bytes(ShardDescriptor shard, Placement place);

    /** Whether data is still copied between the replica and another on its node. */
    boolean isAdopting(ShardDescriptor shard, Placement place);
  }

  /** The bytes of replicas in one resource of a node. */
  private static final class Usage {
    private long held;
    private long incoming;

    double fill(long freeBytes, long addedBytes) {
      return (held + incoming + addedBytes) / Math.max(1, (double) held + freeBytes);
    }
  }

  private static final class Load {
    private final Usage disk = new Usage();
    private final Usage memory = new Usage();
    private int replicas;

    void add(EngineKind engine, long held, long incoming) {
      // The engine memory has its snapshots on the disk.
      for (Usage usage : engine == EngineKind.MEMORY ? List.of(disk, memory) : List.of(disk)) {
        usage.held += held;
        usage.incoming += incoming;
      }
    }
  }

  private final ClusterState state;
  private final Reports reports;
  private final Map<String, EngineKind> engines;
  private final Map<Long, Load> loads = new HashMap<>();

  public NodeRoom(ClusterState state, Reports reports) {
    this.state = state;
    this.reports = reports;
    engines =
        state.keyspaces().stream().collect(Collectors.toMap(Keyspace::name, Keyspace::engine));
    state.shards().stream().filter(shard -> !shard.isMeta()).forEach(this::count);
    state.moves().forEach(this::count);
    for (NodeInfo node : state.nodes()) {
      load(node.id()).replicas +=
          state
              .reshards()
              .mapToInt(reshard -> growth(node.id(), reshard.keyspace(), reshard.shards()))
              .sum();
    }
  }

  private void count(ShardDescriptor shard) {
    boolean isCopied =
        shard.change() instanceof ShardChange.Split
            || shard.change() instanceof ShardChange.Freeze
            || shard.phase() != ShardPhase.ACTIVE;
    for (Placement place : shard.replicas()) {
      long held = reports.bytes(shard, place);
      Load load = load(place.node());
      load.replicas++;
      load.add(engine(shard), held, isCopied || reports.isAdopting(shard, place) ? held : 0);
    }
  }

  private void count(Operation.Move move) {
    ShardDescriptor shard = state.shard(move.shard()).orElseThrow();
    Optional<Placement> target = shard.placeOn(move.to());
    Load load = load(move.to());
    load.replicas += target.isEmpty() ? 1 : 0;
    load.add(
        engine(shard),
        0,
        bytes(shard) - target.map(place -> reports.bytes(shard, place)).orElse(0L));
  }

  /** Why a keyspace can't get this many shards, if so. It may always get fewer. */
  public Optional<String> lackForReshard(String keyspace, int shards) {
    if (shards <= state.keyspace(keyspace).orElseThrow().shardsWanted()) {
      return Optional.empty();
    }
    for (NodeInfo node : state.nodes()) {
      int counted =
          state
              .reshardOf(keyspace)
              .map(running -> growth(node.id(), keyspace, running.shards()))
              .orElse(0);
      int added = growth(node.id(), keyspace, shards) - counted;
      if (added > freeReplicas(node.id()) && !node.state().isDead()) {
        return Optional.of(
            "%d shards add %d replicas to %s, and %s"
                .formatted(shards, added, node.label(), replicaCount(node.id())));
      }
    }
    return Optional.empty();
  }

  /** Why the nodes can't hold so many replicas of each shard of a keyspace, if so. */
  public static Optional<String> lackForReplicationFactor(
      ClusterState state, Reports reports, String keyspace, int replicas) {
    return new NodeRoom(state, reports).addReplicas(keyspace, replicas);
  }

  /** Counts the missing replicas as under way, up to the first that no node has room for. */
  private Optional<String> addReplicas(String keyspace, int replicas) {
    List<NodeInfo> usable = state.nodes().stream().filter(node -> node.state().isUsable()).toList();
    for (ShardDescriptor shard : state.shardsOf(keyspace)) {
      List<Long> others =
          usable.stream()
              .map(NodeInfo::id)
              .filter(node -> shard.placeOn(node).isEmpty())
              .sorted(
                  Comparator.comparing((Long node) -> lackForReplica(node, shard).isPresent())
                      .thenComparing(node -> load(node).replicas))
              .limit(Math.max(0, replicas - shard.replicas().size()))
              .toList();
      for (long node : others) {
        Optional<String> lack = lackForReplica(node, shard);
        if (lack.isPresent()) {
          return lack;
        }
        load(node).replicas++;
        load(node).add(engine(shard), 0, bytes(shard));
      }
    }
    return Optional.empty();
  }

  /** The replicas that a resharding still adds to a node: a child is where its parent is. */
  private int growth(long node, String keyspace, int shards) {
    List<ShardDescriptor> here =
        state.allShardsOf(keyspace).filter(shard -> shard.placeOn(node).isPresent()).toList();
    long hashes =
        here.stream()
            .filter(shard -> shard.phase().owns())
            .mapToLong(shard -> shard.range().size())
            .sum();
    return (int) Math.max(0, Math.round((double) hashes * shards / HashRange.END) - here.size());
  }

  /** Why a node can't get a replica of the shard, if so. */
  public Optional<String> lackForReplica(long node, ShardDescriptor shard) {
    return freeReplicas(node) == 0
        ? Optional.of(
            "the heap of %s holds only %d replicas"
                .formatted(label(node), reports.capacity(node).replicasMax()))
        : lackForSnapshot(node, shard);
  }

  /** Why a node couldn't take the shard's snapshot even without its old replica, if so. */
  public Optional<String> lackForReplacement(ShardDescriptor shard, Placement old) {
    return reports.capacity(old.node()).diskFull()
        ? lacksDisk(old.node())
        : lackForBytes(old.node(), 2 * bytes(shard) - reports.bytes(shard, old));
  }

  /** A snapshot stays on the disk until the engine has all of it, and may use all free space. */
  Optional<String> lackForSnapshot(long node, ShardDescriptor shard) {
    long bytes = bytes(shard);
    return lackForData(node, engine(shard), bytes).or(() -> lackForBytes(node, 2 * bytes));
  }

  private Optional<String> lackForBytes(long node, long bytes) {
    return bytes + load(node).disk.incoming > reports.capacity(node).freeBytes()
        ? lacksDisk(node)
        : Optional.empty();
  }

  /** Why a node of the shard can't copy some of its hashes to another shard, if so. */
  Optional<String> lackForCopy(ShardDescriptor shard, long hashes) {
    long bytes = (long) ((double) bytes(shard) * hashes / shard.range().size());
    return shard.nodes().stream()
        .flatMap(node -> lackForData(node, engine(shard), bytes).stream())
        .findFirst();
  }

  Optional<String> lackForData(long node, EngineKind engine, long bytes) {
    NodeCapacity capacity = reports.capacity(node);
    Load load = load(node);
    if (capacity.diskFull() || bytes > Math.max(0, capacity.spareBytes() - load.disk.incoming)) {
      return lacksDisk(node);
    }
    return engine == EngineKind.MEMORY && bytes >= capacity.memoryBytes() - load.memory.incoming
        ? Optional.of(label(node) + " lacks heap for the engine memory")
        : Optional.empty();
  }

  /** How many more replicas the node's heap holds. */
  int freeReplicas(long node) {
    return Math.max(0, reports.capacity(node).replicasMax() - load(node).replicas);
  }

  String replicaCount(long node) {
    return "%s has %d of the %d replicas that its heap holds"
        .formatted(label(node), load(node).replicas, reports.capacity(node).replicasMax());
  }

  /**
   * The part that replicas take of the space that they may take. Other files on the volume don't
   * count, so an empty node is empty on any disk.
   */
  double diskFill(long node) {
    return load(node).disk.fill(reports.capacity(node).spareBytes(), 0);
  }

  /** Copies that are under way don't count: those of splits and merges free as much again. */
  boolean needsRelief(long node) {
    NodeCapacity capacity = reports.capacity(node);
    Usage disk = load(node).disk;
    return capacity.diskFull() || disk.fill(capacity.spareBytes(), -disk.incoming) > FILL_HIGH;
  }

  /** Whether the node would still be far from full with a replica of the shard. */
  boolean hasAmpleRoom(long node, ShardDescriptor shard) {
    NodeCapacity capacity = reports.capacity(node);
    long bytes = bytes(shard);
    return load(node).disk.fill(capacity.spareBytes(), bytes) <= FILL_LOW
        && (engine(shard) != EngineKind.MEMORY
            || load(node).memory.fill(capacity.memoryBytes(), bytes) <= FILL_LOW);
  }

  /** The size of the shard's largest replica: the others may lag. */
  long bytes(ShardDescriptor shard) {
    return shard.replicas().stream()
        .mapToLong(place -> reports.bytes(shard, place))
        .max()
        .orElse(0);
  }

  private Optional<String> lacksDisk(long node) {
    return Optional.of(label(node) + " lacks disk space");
  }

  private EngineKind engine(ShardDescriptor shard) {
    return Objects.requireNonNull(engines.get(shard.keyspace()));
  }

  private Load load(long node) {
    return loads.computeIfAbsent(node, _ -> new Load());
  }

  private String label(long node) {
    return state.node(node).orElseThrow().label();
  }
}
