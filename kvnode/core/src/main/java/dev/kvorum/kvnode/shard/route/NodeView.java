package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterState;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** Collects a node's status, and forwards an operator's requests to the leaders of shards. */
public final class NodeView implements NodeControl {

  private static final long CHECK_NANOS = Duration.ofSeconds(2).toNanos();

  /**
   * The node's status apart from its shards.
   *
   * @param phase supplies the current one, as do {@code detail} and {@code storage}
   */
  public record Self(
      long node,
      String name,
      String version,
      boolean onKubernetes,
      Supplier<Phase> phase,
      Supplier<String> detail,
      Supplier<Storage> storage) {}

  private final Self self;
  private final ClusterMap map;
  private final LocalShards local;
  private final MessageDispatcher messageDispatcher;
  private final Wal wal;
  private final RemoteLeaders remoteLeaders;

  /** Finds leaders on other nodes, and sends requests to them. */
  public record RemoteLeaders(
      Peers peers,
      DeadlineWatch watch,
      Function<ShardDescriptor, Optional<TransferChoice.Leadership>> leadership) {}

  public NodeView(
      Self self,
      ClusterMap map,
      LocalShards local,
      MessageDispatcher messageDispatcher,
      Wal wal,
      RemoteLeaders remoteLeaders) {
    this.self = self;
    this.map = map;
    this.local = local;
    this.messageDispatcher = messageDispatcher;
    this.wal = wal;
    this.remoteLeaders = remoteLeaders;
  }

  @Override
  public NodeStatus status() {
    Optional<ClusterState> state = map.state();
    return new NodeStatus(
        state.map(known -> known.clusterId().toString()),
        self.node(),
        self.name(),
        self.phase().get(),
        self.detail().get(),
        self.version(),
        state.map(this::nodes).orElse(List.of()),
        state.map(this::shards).orElse(List.of()),
        self.storage().get());
  }

  @Override
  public Routes routes(String keyspace) {
    return new Routes(
        map.state().map(known -> known.clusterId().toString()).orElse(""),
        self.node(),
        self.phase().get(),
        map.isLeaderless(keyspace),
        map.state()
            .flatMap(known -> known.keyspace(keyspace))
            .map(found -> found.settings().defaultTtlMillis())
            .orElse(0L),
        map.shardsOf(keyspace).stream().map(this::route).toList());
  }

  private ShardRoute route(ShardDescriptor shard) {
    return new ShardRoute(
        shard.id(),
        shard.range().from(),
        shard.range().to(),
        leaderNode(shard),
        local.shard(shard.id()).map(here -> here.replica().status().term()));
  }

  @Override
  public boolean isOnKubernetes() {
    return self.onKubernetes();
  }

  @Override
  public TransactionStats transactions() {
    return local.transactions();
  }

  @Override
  public Transfer transferLeadership(long shard, Optional<Long> toNode) {
    Optional<ShardDescriptor> found = map.shard(shard);
    if (found.isEmpty()) {
      return new Transfer.Refused("there is no shard " + shard + "; GET /admin/status lists them");
    }
    if (map.isLeaderless(found.get().keyspace())) {
      return new Transfer.Refused("shard " + shard + " is leaderless");
    }
    List<Long> nodes = found.get().votingNodes();
    if (toNode.isPresent() && !nodes.contains(toNode.get())) {
      return new Transfer.Refused(
          "shard " + shard + " has no voter on that node, but on " + names(nodes));
    }
    Optional<TransferChoice.Leadership> now = remoteLeaders.leadership().apply(found.get());
    if (now.isEmpty()) {
      return new Transfer.Refused("shard " + shard + " has no leader now; try again");
    }
    Transfer choice = TransferChoice.of(found.get(), now.get(), toNode);
    if (choice instanceof Transfer.Begun(long target)) {
      transfer(found.get(), now.get().leader(), target);
    }
    return choice;
  }

  @Override
  public SafeToStop safeToStop() {
    return safeToStop(self.node(), _ -> Optional.empty());
  }

  /**
   * As {@link #safeToStop()}, for any node.
   *
   * @param leaderElsewhere finds the leader's node for a shard without a replica here
   */
  public SafeToStop safeToStop(long node, LongFunction<Optional<Long>> leaderElsewhere) {
    List<String> reasons = new ArrayList<>(sickNeighbours(node));
    long deadline = System.nanoTime() + CHECK_NANOS;
    for (ShardDescriptor shard : map.state().map(ClusterState::shards).orElse(List.of())) {
      if (shard.replicaOn(node).isPresent() && map.isLeaderless(shard.keyspace())) {
        reasons.addAll(
            StopSafetyCheck.judgeLeaderless(shard, node, self.node(), messageDispatcher.reachable())
                .reasons());
      } else if (shard.replicaOn(node).isPresent()) {
        Optional<Long> leader = leaderNode(shard).or(() -> leaderElsewhere.apply(shard.id()));
        reasons.addAll(check(shard, leader, node, deadline).reasons());
      }
    }
    return new SafeToStop(reasons.isEmpty(), reasons);
  }

  /** The shards of a node that stops would depend on these. */
  private List<String> sickNeighbours(long stopping) {
    return map.state().stream()
        .flatMap(
            state ->
                state.nodes().stream()
                    .filter(
                        other -> other.id() != stopping && shareShard(state, stopping, other.id())))
        .flatMap(
            other ->
                sicknessBesides(stopping, other)
                    .map(why -> other.label() + " is sick: " + why)
                    .stream())
        .toList();
  }

  /**
   * The restart may mend a link to the node that stops, or give more CPU to one slow node after the
   * other.
   */
  private Optional<String> sicknessBesides(long stopping, NodeInfo other) {
    NodeHealth health = local.health().of(other.id());
    LongPredicate isShared =
        shard -> map.shard(shard).flatMap(found -> found.placeOn(stopping)).isPresent();
    return health.sickness(
        node -> node != stopping, isShared, !local.health().of(stopping).isSlow());
  }

  private static boolean shareShard(ClusterState state, long one, long other) {
    return state.shards().stream()
        .anyMatch(shard -> shard.votingNodes().containsAll(List.of(one, other)));
  }

  private SafeToStop check(
      ShardDescriptor shard, Optional<Long> leader, long stopping, long deadline) {
    if (leader.isEmpty()) {
      return StopSafetyCheck.unsafe(shard.id(), "it has no leader");
    }
    if (leader.get() != self.node()) {
      return remote(shard, leader.get()).stopCheck(stopping, deadline);
    }
    return local
        .shard(shard.id())
        .map(here -> here.stopCheck(stopping, map, messageDispatcher.reachable(), deadline))
        .orElseGet(() -> StopSafetyCheck.unsafe(shard.id(), "its replica is being removed"));
  }

  private void transfer(ShardDescriptor shard, long leader, long target) {
    if (leader == self.node()) {
      local.shard(shard.id()).ifPresent(here -> here.transferTo(target, map));
    } else {
      remote(shard, leader).transfer(target, System.nanoTime() + CHECK_NANOS);
    }
  }

  private RemoteShard remote(ShardDescriptor shard, long node) {
    return new RemoteShard(
        shard.id(), node, remoteLeaders.peers(), remoteLeaders.watch(), Clock.SYSTEM);
  }

  private Optional<Long> leaderNode(ShardDescriptor shard) {
    return local
        .shard(shard.id())
        .map(here -> here.replica().leader())
        .filter(leader -> leader != HardState.NOBODY)
        .flatMap(leader -> boxed(map.nodeOf(leader)));
  }

  private List<ShardStatus> shards(ClusterState state) {
    return state.shards().stream()
        .map(shard -> state.isLeaderless(shard) ? leaderless(shard) : shard(shard))
        .toList();
  }

  private List<Node> nodes(ClusterState state) {
    return state.nodes().stream()
        .map(node -> new Node(node.id(), node.ordinal(), node.address(), isReachable(node.id())))
        .toList();
  }

  private ShardStatus leaderless(ShardDescriptor shard) {
    return new ShardStatus(
        shard.id(),
        shard.keyspace(),
        shard.range().from(),
        shard.range().to(),
        shard.epoch(),
        Optional.empty(),
        shard.nodes(),
        local
            .leaderlessReplica(shard.id())
            .map(replica -> replica(replica, "replica", Optional.of(sweep(replica)))),
        Map.of(),
        spareVoters(
            shard,
            node ->
                isReachable(node)
                    && !local.health().of(node).rulesOut(shard.replicaOn(node).orElseThrow())),
        true);
  }

  /**
   * Of a leaderless shard: negative if this node reaches no majority. Empty if it reaches the only
   * voter, as such a shard isn't meant to have one to spare.
   */
  static OptionalInt spareVoters(ShardDescriptor shard, LongPredicate isReachable) {
    int spare = shard.spareVoters(isReachable);
    return shard.voters().size() > 1 || spare < 0 ? OptionalInt.of(spare) : OptionalInt.empty();
  }

  private boolean isReachable(long node) {
    return node == self.node() || messageDispatcher.reachable().contains(node);
  }

  private ShardStatus shard(ShardDescriptor shard) {
    Optional<RaftReplica> replica = local.shard(shard.id()).map(LocalShard::replica);
    return new ShardStatus(
        shard.id(),
        shard.keyspace(),
        shard.range().from(),
        shard.range().to(),
        shard.epoch(),
        leaderNode(shard),
        shard.nodes(),
        replica.map(
            here ->
                replica(
                    here, here.status().role().name().toLowerCase(Locale.ROOT), Optional.empty())),
        replica.map(this::lagByNode).orElse(Map.of()),
        replica.map(RaftReplica::status).map(this::spareVoters).orElse(OptionalInt.empty()),
        false);
  }

  private Sweep sweep(RaftReplica replica) {
    RegisterState known = RegisterMachine.of(replica.machine()).registerState();
    return new Sweep(
        local.sweeps().isCurrent(replica),
        local.sweeps().millisSinceSweep(replica.id()),
        known.deletions());
  }

  private ReplicaStatus replica(RaftReplica replica, String role, Optional<Sweep> sweep) {
    RaftStatus status = replica.status();
    return new ReplicaStatus(
        replica.id(),
        role,
        status.term(),
        status.commit(),
        status.applied(),
        status.last(),
        wal.retainedBytes(replica.id()),
        replica.engineBytes(),
        replica.queued(),
        status.quiet(),
        replica.machine().keyValues().map(keys -> keys.removals().expiredKeys()).orElse(0L),
        millisSince(replica, keys -> keys.removals().nextExpiryMillis()),
        millisSince(replica, keys -> keys.removals().oldestChangeMillis()),
        sweep);
  }

  /**
   * Leaves out replicas that don't respond: they may have lost their disk, and what they had. In a
   * quiescent shard no replica sends anything, but all have all entries.
   */
  private Map<Long, Long> lagByNode(RaftReplica replica) {
    RaftStatus status = replica.status();
    Map<Long, Long> lag = new TreeMap<>(Long::compareUnsigned);
    if (status.leads()) {
      for (long member : status.members().all()) {
        if (!status.quiet() && !status.isHeard(member)) {
          continue;
        }
        map.nodeOf(member)
            .ifPresent(node -> lag.put(node, Math.max(0, status.last() - status.matchOf(member))));
      }
    }
    return lag;
  }

  private OptionalInt spareVoters(RaftStatus status) {
    return status.leads() && status.members().voters().size() > 1
        ? OptionalInt.of(status.spareVoters(this::isRuledOut))
        : OptionalInt.empty();
  }

  private boolean isRuledOut(long replica) {
    return map.nodeOf(replica).stream().anyMatch(node -> local.health().of(node).rulesOut(replica));
  }

  private static Optional<Long> boxed(OptionalLong value) {
    return value.isPresent() ? Optional.of(value.getAsLong()) : Optional.empty();
  }

  private static String names(List<Long> nodes) {
    return String.join(", ", nodes.stream().map(Long::toUnsignedString).toList());
  }

  private static long millisSince(RaftReplica replica, Function<KeyValueMachine, Long> stamp) {
    return replica
        .machine()
        .keyValues()
        .map(stamp)
        .map(millis -> Math.max(0, replica.stampMillis() - millis))
        .orElse(0L);
  }
}
