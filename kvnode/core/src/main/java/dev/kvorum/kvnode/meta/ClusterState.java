package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.meta.FinishedOperation.End;
import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.Operation.Reshard;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.nodes.StopPermit;
import dev.kvorum.kvnode.meta.nodes.Topology;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.raft.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Everything that meta knows: a value, changed only by {@link MetaCommand}s in the order of its
 * log. Its lookups walk lists, so requests use {@link dev.kvorum.kvnode.meta.map.ClusterMap}.
 *
 * @param version counts the changes; of two states of one cluster the higher is the newer
 * @param shards by id, with planned and absorbed ones
 * @param operations that run
 * @param finished the last ones that have ended, oldest first
 * @param removedNodes ids that may never come back. A node that was given up with a lost shard
 *     stays in {@code nodes} until its other replicas are replaced
 * @param permits one at most
 * @param level the feature level that all nodes know, so that new formats may be used. A stored
 *     state without it has the first level
 * @param access the users
 * @param restores their records and conditions
 * @param leaderZones the zones that are preferred for leaders, sorted; empty if none is
 * @param topology the zones of the nodes' machines
 * @param comparisonRound counts the requests to compare the replicas of all shards
 * @param recoveries the replicas that fenced shards have left
 */
public record ClusterState(
    long version,
    UUID clusterId,
    List<NodeInfo> nodes,
    List<Keyspace> keyspaces,
    List<ShardDescriptor> shards,
    List<Operation> operations,
    List<FinishedOperation> finished,
    NextIds next,
    @JsonSerialize(contentUsing = NodeIdJson.Writer.class)
        @JsonDeserialize(contentUsing = NodeIdJson.Reader.class)
        List<Long> removedNodes,
    List<StopPermit> permits,
    @JacksonInject(value = MetaJson.FIRST_LEVEL, useInput = OptBoolean.TRUE)
        @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = MetaJson.IsFirstLevel.class)
        int level,
    @OmittedIfDefault AccessState access,
    @OmittedIfDefault Restores restores,
    @OmittedIfDefault List<String> leaderZones,
    @OmittedIfDefault Topology topology,
    @OmittedIfDefault long comparisonRound,
    @OmittedIfDefault Recoveries recoveries) {

  public static final int SHARDS_MAX = 256;

  /**
   * Shards of a keyspace at any time: changing their number needs some of the old and of the new
   * side by side.
   */
  public static final int SHARDS_AT_ONCE_MAX = SHARDS_MAX + 32;

  /** Meta has at most this many voters; further nodes learn its log. */
  public static final int META_VOTERS_MAX = 5;

  /**
   * So many ended operations are kept of those that an operator asked for, and as many of the
   * others.
   */
  public static final int FINISHED_MAX = 20;

  public static final String DEFAULT_KEYSPACE = "default";

  public ClusterState {
    nodes = List.copyOf(nodes);
    keyspaces = List.copyOf(keyspaces);
    shards = List.copyOf(shards);
    operations = List.copyOf(operations);
    finished = List.copyOf(finished);
    removedNodes = List.copyOf(removedNodes);
    permits = List.copyOf(permits);
    leaderZones = List.copyOf(leaderZones);
    Invariant.check(permits.size() <= 1, "one permit to stop at a time (safety rule 18)");
  }

  /** Whether nothing has changed since the cluster was formed: all its replicas are founders. */
  public boolean asFormed() {
    return version == 1;
  }

  public Optional<NodeInfo> node(long id) {
    for (NodeInfo node : nodes) {
      if (node.id() == id) {
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }

  /** The nodes that have the place of this one, and aren't dead: it came back without its disk. */
  public Stream<NodeInfo> successors(NodeInfo node) {
    return nodes.stream()
        .filter(
            other ->
                other.ordinal() == node.ordinal()
                    && other.id() != node.id()
                    && !other.state().isDead());
  }

  public boolean isReplaced(NodeInfo node) {
    return successors(node).findAny().isPresent();
  }

  public Optional<Keyspace> keyspace(String name) {
    for (Keyspace keyspace : keyspaces) {
      if (keyspace.name().equals(name)) {
        return Optional.of(keyspace);
      }
    }
    return Optional.empty();
  }

  public Optional<Keyspace> keyspace(long id) {
    return keyspaces.stream().filter(keyspace -> keyspace.id() == id).findFirst();
  }

  /** The keyspace that one request has made; another may have asked for the same name. */
  public Optional<Keyspace> keyspaceMadeAt(String plainName, long atMillis) {
    return keyspaces.stream()
        .filter(found -> found.plainName().equals(plainName) && found.createdAtMillis() == atMillis)
        .findFirst();
  }

  /** A name is never a number. */
  public Optional<Keyspace> keyspaceByNameOrId(String text) {
    return text.matches("\\d{1,18}") ? keyspace(Long.parseLong(text)) : keyspace(text);
  }

  /** Whether a shard belongs to a leaderless keyspace. */
  public boolean isLeaderless(ShardDescriptor shard) {
    return keyspace(shard.keyspace()).filter(Keyspace::isLeaderless).isPresent();
  }

  /** Whether a keyspace is new, so that not all of its shards serve yet. */
  public boolean isFounding(String keyspace) {
    return allShardsOf(keyspace).anyMatch(shard -> shard.phase() == ShardPhase.FOUNDING)
        && fencedShardsOf(keyspace).isEmpty();
  }

  public List<ShardDescriptor> fencedShardsOf(String keyspace) {
    return allShardsOf(keyspace).filter(shard -> shard.phase().isFenced()).toList();
  }

  /** The other shard with the same range: a fenced one and its successor find each other so. */
  public Optional<ShardDescriptor> withSameRange(ShardDescriptor shard) {
    return allShardsOf(shard.keyspace())
        .filter(other -> other.id() != shard.id() && other.range().equals(shard.range()))
        .findFirst();
  }

  /** The planned child of a shard, or the successor of a fenced one. */
  Optional<ShardDescriptor> unopenedHeirOf(ShardDescriptor shard) {
    return shard.change() instanceof ShardChange.Split split
        ? shard(split.child())
        : withSameRange(shard).filter(_ -> shard.phase().isFenced());
  }

  /** Where a shard that is being founded gets its keys, unless it begins empty. */
  public Optional<Recoveries.Source> sourceOfSuccessor(ShardDescriptor shard) {
    return shard.phase() == ShardPhase.FOUNDING
        ? withSameRange(shard).flatMap(recoveries::sourceOf)
        : Optional.empty();
  }

  /** Whether a keyspace is being dropped or restored, so that its shards serve nothing. */
  public boolean isClosed(String keyspace) {
    return keyspace(keyspace).filter(found -> !found.settings().isOpen()).isPresent()
        || shardsOf(keyspace).stream().anyMatch(shard -> !shard.settings().isOpen());
  }

  /** Whether a keyspace has never served: it is being made, or takes the rows of a backup. */
  public boolean hasNeverServed(String keyspace) {
    return isFounding(keyspace)
        || keyspace(keyspace).filter(found -> found.settings().loading()).isPresent();
  }

  /** Whether no keyspace has a name or awaits it, and no standby reserves it (safety rule F6). */
  public boolean isFree(String name) {
    return keyspace(name).isEmpty() && successor(name).isEmpty() && standbysOf(name).isEmpty();
  }

  /** Those that get a name when they are promoted, the oldest first. */
  public List<Keyspace> standbysOf(String name) {
    return keyspaces.stream()
        .filter(keyspace -> keyspace.standby().isWaiting() && keyspace.plainName().equals(name))
        .toList();
  }

  /**
   * Whether another cluster is to serve a name: its keyspace is retired, or only a standby has it.
   */
  public boolean isServedElsewhere(String name) {
    return keyspace(name).map(Keyspace::isRetired).orElseGet(() -> !standbysOf(name).isEmpty());
  }

  /** The keyspace that takes a name as soon as the one that has it is closed. */
  public Optional<Keyspace> successor(String name) {
    return keyspaces.stream()
        .filter(keyspace -> keyspace.awaitsName() && keyspace.plainName().equals(name))
        .findFirst();
  }

  public Optional<ShardDescriptor> shard(long id) {
    return shards.stream().filter(shard -> shard.id() == id).findFirst();
  }

  /** The shards that own a keyspace's ranges, in their order: they tile all hashes. */
  public List<ShardDescriptor> shardsOf(String keyspace) {
    return allShardsOf(keyspace)
        .filter(shard -> shard.phase().owns())
        .sorted(Comparator.comparingLong(shard -> shard.range().from()))
        .toList();
  }

  /** Its shards and those that a split has planned. */
  public long shardsAtOnce(String keyspace) {
    return allShardsOf(keyspace).filter(shard -> shard.phase() != ShardPhase.ABSORBED).count();
  }

  /** Its shards in all phases. */
  public Stream<ShardDescriptor> allShardsOf(String keyspace) {
    return shards.stream().filter(shard -> shard.keyspace().equals(keyspace));
  }

  public Optional<Operation> operation(long id) {
    return operations.stream().filter(operation -> operation.id() == id).findFirst();
  }

  public Optional<FinishedOperation> finished(long id) {
    return finished.stream().filter(ended -> ended.operation().id() == id).findFirst();
  }

  public Stream<Move> moves() {
    return operations.stream().filter(Move.class::isInstance).map(Move.class::cast);
  }

  public Stream<Merge> merges() {
    return operations.stream().filter(Merge.class::isInstance).map(Merge.class::cast);
  }

  public Stream<Reshard> reshards() {
    return operations.stream().filter(Reshard.class::isInstance).map(Reshard.class::cast);
  }

  public Optional<Move> moveOf(long shard) {
    return moves().filter(move -> move.shard() == shard).findFirst();
  }

  public Optional<Reshard> reshardOf(String keyspace) {
    return reshards().filter(reshard -> reshard.keyspace().equals(keyspace)).findFirst();
  }

  /** The merge that the shard is the receiver or the donor of, whether that locks it or not. */
  public Optional<Merge> mergeOf(long shard) {
    return merges()
        .filter(merge -> merge.receiver() == shard || merge.donor() == shard)
        .findFirst();
  }

  /** Whether the shard is part of no move, and of no merge in any phase. */
  public boolean hasNoOperation(ShardDescriptor shard) {
    return shard.hasOnlyVoters() && moveOf(shard.id()).isEmpty() && mergeOf(shard.id()).isEmpty();
  }

  public boolean isLocked(long shard) {
    return merges().anyMatch(merge -> merge.locks(shard));
  }

  public Optional<StopPermit> permit() {
    return permits.stream().findFirst();
  }

  /** Whether a node has no replica, no survivor that is needed, and no move brings one there. */
  public boolean isEmpty(long node) {
    return shards.stream().allMatch(shard -> shard.placeOn(node).isEmpty())
        && moves().noneMatch(move -> move.to() == node)
        && neededSurvivorsOn(node).isEmpty();
  }

  /** The survivors that keep a node in the cluster. A node that is removed already has none. */
  List<Survivor> neededSurvivorsOn(long node) {
    return removedNodes.contains(node) ? List.of() : recoveries.survivorsOn(node);
  }

  /** Whether a node was given up with a lost shard, and still has replicas of others. */
  public boolean isFencedNode(long node) {
    return removedNodes.contains(node) && node(node).isPresent();
  }

  public boolean isDead(long node) {
    return node(node).filter(known -> !known.state().isDead()).isEmpty();
  }

  boolean takesReplicas(long node) {
    return node(node).filter(known -> known.state().isUsable()).isPresent();
  }

  /** Whether a damaged replica can be replaced on its node. A drain may have nowhere to move it. */
  public boolean allowsRepairOn(long node) {
    return takesReplicas(node) || level() >= ReplayLevels.REPAIRS_DURING_DRAINS && !isDead(node);
  }

  /** Whether a move replaces a damaged replica of a leaderless shard, and its node allows that. */
  public boolean isRepairOnItsNode(Move move) {
    return move.isReplacement()
        && shard(move.shard()).filter(this::isLeaderless).isPresent()
        && allowsRepairOn(move.to());
  }

  boolean isIn(String keyspace, long shard) {
    return shard(shard).filter(found -> found.keyspace().equals(keyspace)).isPresent();
  }

  /**
   * The shard, if it may get a step: it is still in the epoch that the step builds on, nothing is
   * under way, and no merge has locked it (safety rule 15).
   */
  Optional<ShardDescriptor> readyForStep(long shard, long epoch) {
    return shard(shard)
        .filter(found -> found.epoch() == epoch && found.phase() == ShardPhase.ACTIVE)
        .filter(ShardDescriptor::isSettled)
        .filter(found -> !isLocked(shard));
  }

  /** The members of a state, to make another that differs in some. */
  private static final class Copy {

    private long version;
    private final UUID clusterId;
    private List<NodeInfo> nodes;
    private List<Keyspace> keyspaces;
    private List<ShardDescriptor> shards;
    private List<Operation> operations;
    private List<FinishedOperation> finished;
    private NextIds next;
    private List<Long> removedNodes;
    private List<StopPermit> permits;
    private int level;
    private AccessState access;
    private Restores restores;
    private List<String> leaderZones;
    private Topology topology;
    private long comparisonRound;
    private Recoveries recoveries;

    Copy(ClusterState state) {
      version = state.version;
      clusterId = state.clusterId;
      nodes = state.nodes;
      keyspaces = state.keyspaces;
      shards = state.shards;
      operations = state.operations;
      finished = state.finished;
      next = state.next;
      removedNodes = state.removedNodes;
      permits = state.permits;
      level = state.level;
      access = state.access;
      restores = state.restores;
      leaderZones = state.leaderZones;
      topology = state.topology;
      comparisonRound = state.comparisonRound;
      recoveries = state.recoveries;
    }

    ClusterState state() {
      return new ClusterState(
          version,
          clusterId,
          nodes,
          keyspaces,
          shards,
          operations,
          finished,
          next,
          removedNodes,
          permits,
          level,
          access,
          restores,
          leaderZones,
          topology,
          comparisonRound,
          recoveries);
    }
  }

  private ClusterState change(Consumer<Copy> setter) {
    var copy = new Copy(this);
    setter.accept(copy);
    return copy.state();
  }

  ClusterState withVersion(long changed) {
    return change(copy -> copy.version = changed);
  }

  ClusterState with(NodeInfo node) {
    return withNodes(replaced(nodes, node, NodeInfo::id));
  }

  /** With a number for each node that has none. */
  ClusterState withNodeNumbers() {
    ClusterState numbered = this;
    for (NodeInfo node : nodes) {
      if (node.number() == 0) {
        NextIds ids = numbered.next();
        while (numbered.hasNodeNumber(ids.nodeNumber())) {
          ids = ids.afterNodeNumber();
        }
        numbered = numbered.with(node.numbered(ids.nodeNumber())).with(ids.afterNodeNumber());
      }
    }
    return numbered;
  }

  private boolean hasNodeNumber(long number) {
    return nodes.stream().anyMatch(node -> node.number() == number);
  }

  ClusterState withoutNode(long id) {
    return withNodes(nodes.stream().filter(node -> node.id() != id).toList());
  }

  private ClusterState withNodes(List<NodeInfo> changed) {
    return change(copy -> copy.nodes = changed);
  }

  ClusterState withRemoved(long node) {
    List<Long> more = Stream.concat(removedNodes.stream(), Stream.of(node)).distinct().toList();
    return change(copy -> copy.removedNodes = more);
  }

  ClusterState with(Keyspace keyspace) {
    return withKeyspaces(replaced(keyspaces, keyspace, Keyspace::id));
  }

  ClusterState withoutKeyspace(long id) {
    return withKeyspaces(keyspaces.stream().filter(keyspace -> keyspace.id() != id).toList());
  }

  private ClusterState withKeyspaces(List<Keyspace> changed) {
    return change(copy -> copy.keyspaces = changed);
  }

  /** With another name of a keyspace, which all its shards have, too. */
  ClusterState withRenamed(Keyspace keyspace, String name) {
    return with(keyspace.named(name))
        .withShards(
            shards.stream()
                .map(shard -> shard.keyspace().equals(keyspace.name()) ? shard.in(name) : shard)
                .toList());
  }

  ClusterState with(ShardDescriptor shard) {
    return withShards(replaced(shards, shard, ShardDescriptor::id));
  }

  ClusterState withoutShard(long id) {
    ClusterState after = withShards(shards.stream().filter(shard -> shard.id() != id).toList());
    return after.with(recoveries.neededIn(after));
  }

  private ClusterState withShards(List<ShardDescriptor> changed) {
    return change(copy -> copy.shards = changed);
  }

  ClusterState with(Operation operation) {
    return withOperations(replaced(operations, operation, Operation::id), finished);
  }

  ClusterState withFinished(FinishedOperation ended) {
    long id = ended.operation().id();
    return withOperations(
        operations.stream().filter(running -> running.id() != id).toList(),
        FinishedOperations.of(finished, ended));
  }

  /** Without the resharding of a keyspace, if one runs. */
  ClusterState withoutReshard(String keyspace, String why, OperationImpact impact, long atMillis) {
    return reshardOf(keyspace)
        .map(running -> new FinishedOperation(running, End.ABORTED, why, impact, atMillis))
        .map(this::withFinished)
        .orElse(this);
  }

  private ClusterState withOperations(List<Operation> running, List<FinishedOperation> ended) {
    return change(
        copy -> {
          copy.operations = running;
          copy.finished = ended;
        });
  }

  ClusterState with(NextIds changed) {
    return change(copy -> copy.next = changed);
  }

  ClusterState withPermits(List<StopPermit> changed) {
    return change(copy -> copy.permits = changed);
  }

  ClusterState with(AccessState changed) {
    return change(copy -> copy.access = changed);
  }

  ClusterState with(Restores changed) {
    return change(copy -> copy.restores = changed);
  }

  ClusterState with(Recoveries changed) {
    return change(copy -> copy.recoveries = changed);
  }

  ClusterState withLeaderZones(List<String> changed) {
    return change(copy -> copy.leaderZones = changed);
  }

  ClusterState with(Topology changed) {
    return change(copy -> copy.topology = changed);
  }

  ClusterState withComparisonRound(long raised) {
    return change(copy -> copy.comparisonRound = raised);
  }

  ClusterState withLevel(int raised) {
    return change(copy -> copy.level = raised);
  }

  private static <T> List<T> replaced(List<T> all, T changed, ToLongFunction<T> id) {
    List<T> result = new ArrayList<>(all);
    for (int i = 0; i < result.size(); i++) {
      if (id.applyAsLong(result.get(i)) == id.applyAsLong(changed)) {
        result.set(i, changed);
        return result;
      }
    }
    result.add(changed);
    return result;
  }
}
