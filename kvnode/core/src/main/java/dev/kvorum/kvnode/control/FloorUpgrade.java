package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.RaiseLevel;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Brings the stored data of an earlier release up to {@link FeatureLevel#OLDEST}.
 *
 * <ol>
 *   <li>The node opens no replica, so the earlier release still starts from its disk. It asks the
 *       other nodes for their versions and maps until {@link FloorRule} lets it go on.
 *   <li>It marks its disk with the floor, and opens its replicas.
 *   <li>It proposes {@link RaiseLevel} in each round in which that rule still holds, until the map
 *       has the floor. Only then does it serve.
 * </ol>
 *
 * <p>A node that is killed before it has saved that map begins with the first step again.
 */
public final class FloorUpgrade {

  private static final System.Logger LOG = System.getLogger(FloorUpgrade.class.getName());
  private static final long ROUND_NANOS = Duration.ofMillis(200).toNanos();
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /** For so long, a node also waits for the members that {@code upgrade-without} names. */
  private static final long SEARCH_NANOS = Duration.ofSeconds(10).toNanos();

  private final NodeContext node;
  private final PeerNetwork peers;
  private final Tools tools;
  private final Set<Integer> upgradeWithout;
  private final long startNanos;
  private long nextRoundNanos;
  private volatile boolean isInRound;
  private volatile boolean hasGoneOn;
  private volatile Optional<String> reasonToWait =
      Optional.of("it looks for the other nodes, to raise the feature level");

  /** Kept out of the node's own map, because the replicas are opened with the map of their disk. */
  private volatile Optional<ClusterState> newestMap = Optional.empty();

  /**
   * @param connect connects this node to the members of a newer map
   * @param isMarked whether the disk is marked with the floor
   * @param open marks the disk with the floor, and then opens the replicas
   * @param meta commits a command in meta
   * @param threads runs each task on a virtual thread of its own
   */
  public record Tools(
      Consumer<ClusterState> connect,
      BooleanSupplier isMarked,
      Runnable open,
      ClusterControl.MetaWriter meta,
      DeadlineWatch watch,
      Executor threads) {}

  /**
   * @param upgradeWithout the ordinals of the members that the user has confirmed to be missing
   */
  public FloorUpgrade(
      NodeContext node, PeerNetwork peers, Tools tools, Set<Integer> upgradeWithout) {
    this.node = node;
    this.peers = peers;
    this.tools = tools;
    this.upgradeWithout = upgradeWithout;
    startNanos = node.clock().nanos();
    nextRoundNanos = startNanos;
  }

  /** On the replica thread. */
  public void tick(long now) {
    if (node.map().isBelowFloor() && !isInRound && now - nextRoundNanos >= 0) {
      isInRound = true;
      nextRoundNanos = now + ROUND_NANOS;
      tools.threads().execute(this::runRound);
    }
  }

  /**
   * What the node waits for, and what the user can do; empty if nothing holds it up. Any thread.
   */
  public Optional<String> reasonToWait() {
    return node.map().isBelowFloor() ? reasonToWait : Optional.empty();
  }

  private void runRound() {
    try {
      decide(newestMap.or(node.map()::state).orElseThrow());
    } finally {
      isInRound = false;
    }
  }

  private void decide(ClusterState known) {
    boolean isSearching =
        !upgradeWithout.isEmpty() && node.clock().nanos() - startNanos < SEARCH_NANOS;
    Map<Long, Integer> levels = askMembers(known);
    ClusterState newest = newestMap.orElse(known);
    Set<Integer> confirmed = isSearching ? Set.of() : upgradeWithout;
    Optional<String> reason =
        new FloorRule(newest, levels, confirmed, tools.isMarked().getAsBoolean()).reasonToWait();
    if (reason.isEmpty()) {
      reasonToWait = reason;
      goOn(newest);
    } else if (!isSearching && !reason.equals(reasonToWait)) {
      reasonToWait = reason;
      LOG.log(System.Logger.Level.WARNING, reason.get());
    }
  }

  /**
   * Returns the levels of the nodes that answer. A node of this release counts only if it has sent
   * its map, because that map may have further members.
   */
  private Map<Long, Integer> askMembers(ClusterState known) {
    Map<Long, Integer> levels = new HashMap<>(peers.refusedLevels());
    for (NodeInfo member : known.nodes()) {
      long id = member.id();
      OptionalInt level = peers.level(id);
      if (level.isPresent()
          && (id == node.self()
              || fetchMap(id, newestMap.orElse(known))
              || level.getAsInt() < FeatureLevel.NEWEST)) {
        levels.put(id, level.getAsInt());
      }
    }
    return levels;
  }

  /** Keeps a member's map if it is newer. Returns whether the member has answered. */
  private boolean fetchMap(long member, ClusterState known) {
    byte[] request = new ClusterRequest.GetClusterMap(known.version()).encode();
    long deadlineNanos = node.clock().nanos() + TIMEOUT_NANOS;
    if (!(tools.watch().await(peers, member, request, deadlineNanos)
        instanceof PeerResponse.Replied(byte[] json))) {
      return false;
    }
    if (json.length > 0) {
      Optional<ClusterState> newer = MetaJson.decodeIfKnown(json, ClusterState.class);
      newer.ifPresent(tools.connect());
      newestMap = newer.or(() -> newestMap);
      return newer.isPresent();
    }
    return true;
  }

  private void goOn(ClusterState newest) {
    if (hasGoneOn) {
      raise(newest);
      return;
    }
    LOG.log(
        System.Logger.Level.INFO,
        "this node goes on at feature level {0}: releases before {1} no longer start from its disk",
        FeatureLevel.OLDEST,
        FeatureLevel.release(FeatureLevel.OLDEST));
    hasGoneOn = true;
    tools.open().run();
  }

  /**
   * All members count as prepared: a missing one is refused while it runs a release below the
   * floor. The outcome is ignored, because the next round sees whether the level has risen.
   */
  private void raise(ClusterState state) {
    List<Long> members = state.nodes().stream().map(NodeInfo::id).toList();
    tools
        .meta()
        .commit(new RaiseLevel(FeatureLevel.OLDEST, members), node.clock().nanos() + TIMEOUT_NANOS);
  }
}
