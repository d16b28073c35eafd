package dev.kvorum.kvnode.meta.map;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.Recoveries;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The newest state of the cluster that this node has seen, and works with while meta can't be
 * reached. Its lookups are for requests, and cost no more with more shards.
 */
public final class ClusterMap {

  private final List<Consumer<ClusterState>> followers = new CopyOnWriteArrayList<>();
  private volatile int enforcedLevel = FeatureLevel.FIRST;
  private volatile Known known = new Known(Optional.empty(), ShardIndex.EMPTY);

  private volatile Recoveries savedRecoveries = Recoveries.NONE;

  /** One state and its index, replaced together, so that no reader sees parts of two. */
  private record Known(Optional<ClusterState> state, ShardIndex index) {}

  public Optional<ClusterState> state() {
    return known.state();
  }

  /**
   * Whether commands of a feature level may be sent and proposed: the cluster uses it, and no node
   * that doesn't know it can reach this one.
   */
  public boolean allows(int level) {
    return level == FeatureLevel.FIRST || level <= enforcedLevel && isUsed(level);
  }

  /** Whether this node has a map whose level is too low to serve. */
  public boolean isBelowFloor() {
    Optional<ClusterState> state = state();
    return state.isPresent() && state.get().level() < FeatureLevel.OLDEST;
  }

  /** Whether the cluster uses a feature level, though this node may have to prepare for it. */
  public boolean isUsed(int level) {
    return state().filter(known -> known.level() >= level).isPresent();
  }

  /** This node refuses all nodes that don't know a feature level, and has no connection to them. */
  public void setEnforcedLevel(int level) {
    enforcedLevel = level;
  }

  /** Adds a listener, which gets every newer state on the thread that has learned of it. */
  public void addListener(Consumer<ClusterState> follower) {
    followers.add(follower);
  }

  /** Takes a state if it is newer. The listeners get one state after the other. Thread-safe. */
  public synchronized void update(ClusterState learned) {
    boolean newer = state().map(old -> old.version() < learned.version()).orElse(true);
    if (newer) {
      known = new Known(Optional.of(learned), ShardIndex.of(learned));
      followers.forEach(follower -> follower.accept(learned));
    }
  }

  /** The node's disk has this state, so the next start begins with it or with a newer one. */
  public void saved(ClusterState state) {
    savedRecoveries = state.recoveries();
  }

  public boolean isSurvivor(long replica) {
    return state().flatMap(state -> state.recoveries().survivor(replica)).isPresent();
  }

  /** Whether the next start of the node would also know that a replica is a survivor. */
  public boolean isSavedSurvivor(long replica) {
    return savedRecoveries.survivor(replica).isPresent();
  }

  public Optional<Keyspace> keyspace(long id) {
    return known.index().keyspace(id);
  }

  /** Whether a keyspace is above its quota. */
  public boolean isFull(String keyspace) {
    return known.index().isFull(keyspace);
  }

  public boolean isLeaderless(String keyspace) {
    return known.index().isLeaderless(keyspace);
  }

  public boolean hasLeaderlessKeyspace() {
    return known.index().hasLeaderlessKeyspace();
  }

  /** The shard that owns a hash; empty where there is no such keyspace that serves. */
  public Optional<ShardDescriptor> locate(String keyspace, int hash) {
    return known.index().locate(keyspace, hash);
  }

  /** The same by the id of a keyspace. */
  public Optional<ShardDescriptor> locate(long keyspace, int hash) {
    return known.index().locate(keyspace, hash);
  }

  /** The shards that own a keyspace's ranges, in their order: they tile all hashes. */
  public List<ShardDescriptor> shardsOf(String keyspace) {
    return known.index().shardsOf(keyspace);
  }

  public Optional<ShardDescriptor> shard(long id) {
    return known.index().shard(id);
  }

  public OptionalLong nodeOf(long replica) {
    return known.index().nodeOf(replica).map(OptionalLong::of).orElse(OptionalLong.empty());
  }

  /** The ordinal of a node, for people; {@code unknown} if the map doesn't have the node. */
  public String ordinalOf(long node) {
    return state()
        .flatMap(state -> state.node(node))
        .map(info -> String.valueOf(info.ordinal()))
        .orElse("unknown");
  }

  /** As {@link #ordinalOf}, for the node of a replica. */
  public String ordinalOfReplica(long replica) {
    return known.index().nodeOf(replica).map(this::ordinalOf).orElse("unknown");
  }

  /** The first state of a cluster, which all its nodes derive alike. */
  public static ClusterState initialState(BootstrapRecord record) {
    return InitialState.of(record);
  }
}
