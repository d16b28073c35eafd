package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.RaiseLevel;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.LocalMeta;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.ResultWaiter;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Raises the cluster's {@link FeatureLevel} when all nodes run a version that knows a newer one. An
 * upgrade can be undone until then, so this waits for a day, or until an operator asks for it.
 *
 * <ol>
 *   <li>Each node marks its disk, so that no older version opens it, and closes its connections
 *       with older versions. Then nobody can send a new format to a node that doesn't know it.
 *   <li>{@link RaiseLevel} is committed in meta. It changes nothing if another node has joined or
 *       come back meanwhile.
 * </ol>
 *
 * <p>By itself the level rises to the newest that all nodes know, so it doesn't matter which of two
 * versions leads meta. A request is always for this node's newest level.
 */
public final class FeatureLevelUpgrade implements ClusterControl.FeatureLevels {

  private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  private final NodeContext node;
  private final PeerNetwork peers;
  private final Tools tools;
  private final Duration after;

  /** The newest level that this node knows. */
  private final int newest;

  private final boolean isFirstStart;
  private volatile boolean hasMetOlderVersion;

  private long nextCheckNanos;

  /** The level that all nodes have known since {@link #countedFromNanos}. */
  private OptionalInt countedLevel = OptionalInt.empty();

  private long countedFromNanos;
  private boolean hasTried;
  private volatile boolean isRunning;

  /** Makes this node ready for a feature level, and then runs a task. */
  @FunctionalInterface
  public interface Preparation {
    /**
     * @param ifNoRoom runs if the disk is full; {@code then} may still run later, or never
     */
    void prepare(int level, Runnable then, Runnable ifNoRoom);
  }

  /**
   * @param here prepares this node
   * @param isFounder whether this version has founded the cluster here, and no other has run here
   * @param olderVersion gets the level of an older node; after that, {@code isFounder} is false at
   *     later starts too
   * @param meta commits a command in meta
   * @param threads runs each task on a virtual thread of its own
   */
  public record Tools(
      Preparation here,
      BooleanSupplier isFounder,
      IntConsumer olderVersion,
      ClusterControl.MetaWriter meta,
      DeadlineWatch watch,
      Executor threads) {}

  /**
   * @param after how long all nodes have to know the new level before it is used
   * @param boot this node's boot counter
   */
  public FeatureLevelUpgrade(
      NodeContext node, PeerNetwork peers, Tools tools, Duration after, long boot) {
    isFirstStart = boot == 1;
    this.node = node;
    this.peers = peers;
    this.tools = tools;
    this.after = after;
    newest = peers.level(node.self()).orElseThrow();
    nextCheckNanos = node.clock().nanos();
  }

  /** On the replica thread. Only the node that leads meta raises the level by itself. */
  void tick(long now) {
    if (now - nextCheckNanos < 0 && !isFirstTryOfNewCluster()) {
      return;
    }
    nextCheckNanos = now + CHECK_NANOS;
    Optional<ClusterState> state = node.map().state().filter(known -> known.level() < newest);
    int level = state.map(this::commonLevel).orElse(newest);
    if (level < newest && !hasMetOlderVersion) {
      hasMetOlderVersion = true;
      tools.olderVersion().accept(level);
    }
    if (state.isEmpty()
        || level <= state.get().level()
        || !new LocalMeta(node.map(), node.local()).leads()) {
      countedLevel = OptionalInt.empty();
      return;
    }
    if (!countedLevel.equals(OptionalInt.of(level))) {
      countedLevel = OptionalInt.of(level);
      countedFromNanos = now;
    }
    boolean isDue = isNewAndComplete(state.get()) || now - countedFromNanos >= after.toNanos();
    if (isDue && !isRunning && refusal(state.get(), level).isEmpty()) {
      isRunning = true;
      hasTried = true;
      tools.threads().execute(() -> raise(state.get(), level));
    }
  }

  /**
   * Whether the cluster is new and about to use the newest level, but this node can't use it yet.
   * Any thread.
   */
  public boolean isPendingInNewCluster() {
    return !node.map().allows(newest) && node.map().state().filter(this::isNew).isPresent();
  }

  /** The nodes of a new cluster wait for the level, so the first try doesn't wait for a check. */
  private boolean isFirstTryOfNewCluster() {
    return !hasTried
        && node.map()
            .state()
            .filter(known -> known.level() < newest && isNewAndComplete(known))
            .isPresent();
  }

  @Override
  public OptionalInt levelOf(long id) {
    return peers.level(id);
  }

  @Override
  public Optional<RequestRefusal> refusal(ClusterState state) {
    return refusal(state, newest);
  }

  private Optional<RequestRefusal> refusal(ClusterState state, int level) {
    if (state.level() < FeatureLevel.OLDEST) {
      return Optional.of(
          new RequestRefusal(
              RequestRefusal.Kind.CONFLICT,
              "the cluster has to rise to level %d first: 'kv status' says what it waits for"
                  .formatted(FeatureLevel.OLDEST)));
    }
    return alive(state).flatMap(member -> obstacle(member, level).stream()).findFirst();
  }

  @Override
  public Optional<RequestRefusal> prepare(ClusterState state) {
    return prepare(state, newest);
  }

  private Optional<RequestRefusal> prepare(ClusterState state, int level) {
    return refusal(state, level)
        .or(
            () ->
                alive(state)
                    .filter(member -> !isPrepared(member.id(), level))
                    .findFirst()
                    .map(
                        silent ->
                            conflict(silent, "didn't answer, or its disk is full: try again")));
  }

  @Override
  public MetaCommand command(ClusterState state) {
    return command(state, newest);
  }

  private static MetaCommand command(ClusterState state, int level) {
    return new RaiseLevel(level, alive(state).map(NodeInfo::id).toList());
  }

  private void raise(ClusterState state, int level) {
    try {
      if (prepare(state, level).isEmpty()) {
        // The outcome is ignored: the next check sees whether the command has to be repeated.
        tools.meta().commit(command(state, level), node.clock().nanos() + TIMEOUT_NANOS);
      }
    } finally {
      isRunning = false;
    }
  }

  /**
   * Whether no node has ever run another version: then there is nothing to go back to. A founder
   * knows that from its disk, and a node that has joined knows it while no node has started twice.
   * The map alone can't tell: just after all nodes were restarted it still has their former boot
   * counters.
   */
  private boolean isNew(ClusterState state) {
    boolean isNewForFounder =
        tools.isFounder().getAsBoolean() && state.level() == FeatureLevel.OLDEST;
    return !hasMetOlderVersion && (isNewForFounder || hasNoNodeStartedTwice(state));
  }

  private boolean hasNoNodeStartedTwice(ClusterState state) {
    return isFirstStart
        && state.removedNodes().isEmpty()
        && state.nodes().stream().allMatch(member -> member.boot() <= 1);
  }

  /** A node has boot 0 until its first start is committed. */
  private boolean isNewAndComplete(ClusterState state) {
    return isNew(state) && alive(state).allMatch(member -> member.boot() >= 1);
  }

  private static Stream<NodeInfo> alive(ClusterState state) {
    return state.nodes().stream().filter(member -> !member.state().isDead());
  }

  /** The newest level that all connected nodes know. */
  private int commonLevel(ClusterState state) {
    return alive(state)
        .mapToInt(member -> levelOf(member.id()).orElse(newest))
        .reduce(newest, Math::min);
  }

  private Optional<RequestRefusal> obstacle(NodeInfo member, int wanted) {
    OptionalInt level = levelOf(member.id());
    if (level.isEmpty()) {
      return Optional.of(
          conflict(
              member,
              "isn't connected, and may run an older version: start it, or wait until it counts as dead"));
    }
    return level.getAsInt() < wanted
        ? Optional.of(
            conflict(
                member, "runs " + FeatureLevel.release(level.getAsInt()) + ": upgrade it first"))
        : Optional.empty();
  }

  private static RequestRefusal conflict(NodeInfo member, String what) {
    return new RequestRefusal(
        RequestRefusal.Kind.CONFLICT,
        "%s (%s) %s".formatted(member.label(), member.address(), what));
  }

  private boolean isPrepared(long id, int level) {
    if (id == node.self()) {
      var prepared = new ResultWaiter<Boolean>();
      tools.here().prepare(level, () -> prepared.accept(true), () -> prepared.accept(false));
      return prepared.await();
    }
    byte[] request = new ClusterRequest.PrepareLevel(level).encode();
    return tools.watch().await(peers, id, request, node.clock().nanos() + TIMEOUT_NANOS)
        instanceof PeerResponse.Replied;
  }
}
