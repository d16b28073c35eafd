package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The shards of a keyspace that can't serve again unless a silent node comes back, or damage
 * passes. Pure.
 *
 * @param shards in the order of their hashes, with those that are fenced already
 * @param silentNodes that have replicas of them
 */
public record ShardLoss(Keyspace keyspace, List<Lost> shards, List<NodeInfo> silentNodes) {
  /**
   * @param copies the running nodes that have a replica, which a salvage may read
   * @param damaged the running nodes whose replica has lost its state
   * @param phase the shard's, but {@link ShardPhase#LOST} again if its successor can't be filled,
   *     as the survivor is dead or damaged
   * @param needsFence also of a fenced shard, to take back the choice of its survivor or to give up
   *     the node of one
   */
  public record Lost(
      ShardDescriptor shard,
      List<NodeInfo> copies,
      List<NodeInfo> damaged,
      ShardPhase phase,
      boolean needsFence) {

    public boolean isStalled() {
      return phase != shard.phase();
    }
  }

  /**
   * What is known beside the map.
   *
   * @param answers whether a node that isn't dead does
   * @param hasLeader by the id of a shard
   */
  public record Evidence(
      ClusterState state,
      LongPredicate answers,
      LongFunction<NodeHealth> health,
      LongPredicate hasLeader) {
    public ShardLoss of(Keyspace keyspace) {
      List<ShardDescriptor> lost =
          state.shardsOf(keyspace.name()).stream()
              .filter(shard -> withMergePartner(shard).anyMatch(this::isLost))
              .toList();
      return new ShardLoss(
          keyspace,
          lost.stream().map(shard -> describe(keyspace, shard)).toList(),
          lost.stream()
              .flatMap(
                  shard -> Stream.concat(shard.replicas().stream(), survivors(keyspace, shard)))
              .filter(place -> !runs(place))
              .flatMap(place -> state.node(place.node()).stream())
              .distinct()
              .toList());
    }

    /** Those that may fill the successor of a fenced shard, or that do. */
    private Stream<Placement> survivors(Keyspace keyspace, ShardDescriptor shard) {
      return shard.phase() == ShardPhase.LOST
          ? overlappingSurvivors(keyspace, shard)
          : source(shard).stream();
    }

    private Stream<Placement> overlappingSurvivors(Keyspace keyspace, ShardDescriptor shard) {
      return state.recoveries().survivorsOf(keyspace).stream()
          .filter(each -> each.range().intersect(shard.range()).isPresent())
          .map(Survivor::place);
    }

    /** The replicas that go with a shard; none once an empty successor has been asked for. */
    private List<Placement> copiesOf(Keyspace keyspace, ShardDescriptor shard) {
      if (!shard.phase().isFenced()) {
        return Survivor.leftBy(state, keyspace, List.of(shard.id()), List.of()).stream()
            .map(Survivor::place)
            .toList();
      }
      return shard.phase() == ShardPhase.LOST || source(shard).isPresent()
          ? overlappingSurvivors(keyspace, shard).toList()
          : List.of();
    }

    private Optional<Placement> source(ShardDescriptor shard) {
      return state
          .recoveries()
          .sourceOf(shard)
          .map(state.recoveries()::survivorOf)
          .map(Survivor::place);
    }

    private boolean isDeadOrDamaged(Placement place) {
      return state.isDead(place.node()) || healthAt(place).damageOf(place.replica()).isPresent();
    }

    /** Of all keyspaces that have lost shards. */
    public List<ShardLoss> all() {
      return state.keyspaces().stream()
          .map(this::of)
          .filter(loss -> !loss.shards().isEmpty())
          .toList();
    }

    /** After the decision of a merge, neither shard can go on alone. */
    private Stream<ShardDescriptor> withMergePartner(ShardDescriptor shard) {
      return state
          .mergeOf(shard.id())
          .filter(merge -> merge.phase() == OperationPhase.ABSORBING)
          .map(merge -> merge.shardsIn(state).stream().flatMap(id -> state.shard(id).stream()))
          .orElseGet(() -> Stream.of(shard));
    }

    boolean isLost(ShardDescriptor shard) {
      if (state.isLeaderless(shard)) {
        return !hasMajority(shard.voters(), this::isSound);
      }
      if (shard.replicas().stream().noneMatch(this::isSound)) {
        return true;
      }
      List<Placement> former = formerVoters(shard);
      // During a change of voters, only a leader shows which of them the log has.
      return !(hasMajority(shard.voters(), this::votes) && hasMajority(former, this::votes))
          && (former.equals(shard.voters()) || !hasLeader.test(shard.id()));
    }

    private static List<Placement> formerVoters(ShardDescriptor shard) {
      return switch (shard.change()) {
        case ShardChange.Promote(long replica) -> shard.without(replica).voters();
        case ShardChange.Leave(long replica, IntendedRole was) ->
            shard.withStanding(replica, was).voters();
        default -> shard.voters();
      };
    }

    private static boolean hasMajority(List<Placement> voters, Predicate<Placement> counts) {
      return voters.stream().filter(counts).count() > voters.size() / 2;
    }

    /** Survivors count as copies, so that no command gives them up unnoticed. */
    private Lost describe(Keyspace keyspace, ShardDescriptor shard) {
      Optional<Placement> source = source(shard);
      List<Placement> places = copiesOf(keyspace, shard);
      ShardPhase phase =
          source.filter(this::isDeadOrDamaged).isPresent() ? ShardPhase.LOST : shard.phase();
      boolean givesUpNode =
          survivors(keyspace, shard)
              .anyMatch(place -> !runs(place) && !state.removedNodes().contains(place.node()));
      return new Lost(
          shard,
          nodes(places, place -> runs(place) && hasState(place)),
          nodes(places, place -> runs(place) && !hasState(place)),
          phase,
          !phase.isFenced() || phase == ShardPhase.LOST && (source.isPresent() || givesUpNode));
    }

    private List<NodeInfo> nodes(List<Placement> places, Predicate<Placement> isMeant) {
      return places.stream()
          .filter(isMeant)
          .flatMap(place -> state.node(place.node()).stream())
          .distinct()
          .toList();
    }

    /** A node with a damaged log sends no reports, so it counts as dead. */
    private boolean runs(Placement place) {
      return !state.isDead(place.node()) && answers.test(place.node())
          || healthAt(place).isLogDamaged();
    }

    /** What a node has told may outlast its process. */
    private NodeHealth healthAt(Placement place) {
      NodeHealth told = health.apply(place.node());
      return state.node(place.node()).filter(node -> node.boot() <= told.boot()).isPresent()
          ? told
          : NodeHealth.SOUND;
    }

    private boolean votes(Placement place) {
      return runs(place) && !healthAt(place).isLogDamaged();
    }

    private boolean hasState(Placement place) {
      return healthAt(place)
          .damageOf(place.replica())
          .map(NodeHealth.DamagedReplica::hasState)
          .orElse(true);
    }

    private boolean isSound(Placement place) {
      return votes(place) && hasState(place);
    }
  }

  /** Whether a silent node may still come back with its disk. */
  public static boolean mayReturn(ClusterState state, NodeInfo node) {
    return !state.isReplaced(node) && !state.removedNodes().contains(node.id());
  }

  /** For a drop or a restore, which doesn't wait until the successors are filled. */
  public ShardLoss cancellingFills(ClusterState state) {
    return new ShardLoss(
        keyspace,
        shards.stream()
            .map(
                lost ->
                    state.recoveries().sourceOf(lost.shard()).isEmpty()
                        ? lost
                        : new Lost(
                            lost.shard(), lost.copies(), lost.damaged(), ShardPhase.LOST, true))
            .toList(),
        silentNodes);
  }

  public List<Long> ids() {
    return shards.stream().map(lost -> lost.shard().id()).toList();
  }

  /**
   * @param seen the shards that the administrator knows to be lost
   * @param givenUp the nodes that the administrator gives up
   */
  public Optional<RequestRefusal> refusalToFence(
      ClusterState state, List<Long> seen, List<Long> givenUp) {
    if (keyspace.standby().isWaiting()) {
      return refuseAsConflict(
          "keyspace %s is a standby: 'kv standby delete %d' deletes it, and 'kv standby follow' makes a new one. If its source is lost too, keep it, and salvage its disks"
              .formatted(keyspace.name(), keyspace.id()));
    }
    if (state.hasNeverServed(keyspace.name())) {
      return refuseAsConflict(
          "keyspace %s has never served: drop it without --lost".formatted(keyspace.name()));
    }
    if (!Set.copyOf(ids()).equals(Set.copyOf(seen))) {
      return refuseAsConflict(
          "the lost shards are %s now, and not %s: look again".formatted(ids(), seen));
    }
    for (NodeInfo node : silentNodes) {
      if (!node.state().isDead()) {
        return refuseAsConflict(
            node.label()
                + " has only just fallen silent: start it, or wait until it counts as dead");
      }
      if (mayReturn(state, node) && !givenUp.contains(node.id())) {
        return refuseAsConflict(
            node.label() + " may come back with its replicas: start it, or give it up too");
      }
    }
    return Optional.empty();
  }

  /** Whether each shard that is to be fenced has a newer epoch in a state. */
  public boolean isFencedIn(ClusterState state) {
    return shardsToFence().stream()
        .noneMatch(
            shard ->
                state.shard(shard.id()).filter(now -> now.epoch() == shard.epoch()).isPresent());
  }

  public List<ShardDescriptor> shardsToFence() {
    return shards.stream().filter(Lost::needsFence).map(Lost::shard).toList();
  }

  public LossCommand.Fence fence(long atMillis) {
    return new LossCommand.Fence(
        keyspace.id(),
        shardsToFence().stream()
            .map(shard -> new LossCommand.ShardEpoch(shard.id(), shard.epoch()))
            .toList(),
        silentNodes.stream().map(NodeInfo::id).toList(),
        atMillis);
  }
}
