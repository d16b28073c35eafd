package dev.kvorum.kvnode.sim;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.clock.ClusterClock;
import dev.kvorum.kvnode.compare.ComparisonOptions;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FormedCluster;
import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.raft.RaftVariants;
import dev.kvorum.kvnode.shard.hosting.RepairOptions;
import dev.kvorum.kvnode.shard.hosting.RepairPolicy;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.sim.faults.Fault;
import dev.kvorum.kvnode.sim.world.SimFaults;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The cluster, the features and the faults of one seed. Each seed has only a few kinds of faults,
 * but often: all kinds together would hide each other.
 *
 * @param nanos how long clients send requests and faults happen; then the cluster recovers
 * @param keys how many keys the clients share
 * @param faultEveryNanos the average time between faults
 * @param disks whether a force really makes data durable, once the cluster has begun
 */
public record Scenario(
    RandomStreams streams,
    Set<Feature> features,
    Shape shape,
    long nanos,
    int clients,
    int keys,
    ReplicaContext.Limits limits,
    WalOptions wal,
    Set<Fault> faults,
    long faultEveryNanos,
    SimFaults.Honesty disks) {

  /** What all seeds of a kind have. Other features and faults join them at random. */
  public enum Kind {
    /** Nodes and shards stay as they are, unless nodes are lost. */
    STEADY,
    RESHAPED(Feature.ADMINISTRATOR),
    /** Impostors answer at the addresses of nodes. */
    DECEIVED,
    /** The usual clients use a leaderless keyspace, whose replicas move between nodes. */
    LEADERLESS(Feature.ADMINISTRATOR, Feature.LEADERLESS),
    BACKED_UP(Feature.ADMINISTRATOR, Feature.BACKUPS, Feature.FILLS),
    COUNTED(Feature.ADMINISTRATOR, Feature.WRITERS),
    COMPARED(Feature.ADMINISTRATOR, Feature.COMPARISONS),
    ZONED(Feature.ADMINISTRATOR, Feature.ZONES),
    TRANSACTED(Feature.ADMINISTRATOR, Feature.TRANSACTIONS, Feature.BACKUPS, Feature.WATCHES),
    /** Half of its seeds have transactions. */
    RECORDED(Feature.ADMINISTRATOR, Feature.WATCHES, Feature.FULL_HISTORY),
    RECOVERED(Feature.ADMINISTRATOR, Feature.LOST_SHARDS),
    /**
     * Shards with many keys and an engine on disk split and merge all the time. Their copies are
     * slow, nodes fall behind, and errors strike several nodes at once.
     */
    INTERRUPTED(Feature.ADMINISTRATOR),
    /** A heavy and a light user compete for nodes with a small heap. */
    SHARED(Feature.ADMINISTRATOR),
    /** Months pass, with outages and wrong dates in place of the usual clients and faults. */
    AGED(Feature.LEADERLESS),
    /** Nodes come back from pauses of hours, from sleeps and from old disks, and are cloned. */
    RETURNED(Feature.LEADERLESS, Feature.WRITERS),
    /** A keyspace moves between two clusters, by planned switches and forced promotions. */
    MIRRORED;

    private final Set<Feature> features;

    Kind(Feature... features) {
      this.features = Set.of(features);
    }

    Set<Feature> features() {
      return features;
    }
  }

  public record Shape(int nodes, int shards, int replicationFactor, EngineKind engine) {

    /** The record with which these nodes form a cluster of this shape. */
    public BootstrapRecord formedBy(List<SimNode> nodes, UUID cluster) {
      List<BootstrapRecord.Member> members =
          nodes.stream()
              .map(
                  node ->
                      new BootstrapRecord.Member(
                          node.ordinal(), node.id(), "node-" + node.ordinal() + ":7080"))
              .toList();
      return new BootstrapRecord(
          BootstrapRecord.FORMAT, cluster, members, shards, replicationFactor, engine);
    }
  }

  /** Nodes count as dead so soon that it happens within a run. */
  public static final BalancerLimits BALANCER_LIMITS = balancerLimits(5_000, 2_000);

  /**
   * Production's timeouts, with such small appends and caches that followers often need entries
   * from the log on disk.
   */
  static final RaftOptions RAFT =
      RaftVariants.of(RaftOptions.DEFAULT.slowDiskNanos(), 150 * MILLI, 1 << 10, 2 << 10);

  /** Longer than a directed test waits for anything, so that regular sweeps hide no missing one. */
  public static final Duration DIRECTED_SWEEP_INTERVAL = Duration.ofSeconds(90);

  public static Scenario of(long seed, long seconds) {
    return of(Kind.STEADY, seed, seconds);
  }

  public static Scenario of(Kind kind, long seed, long seconds) {
    return new ScenarioGenerator(new RandomStreams(kind, seed)).generate(seconds);
  }

  /** A cluster without faults that a test controls. */
  public static Scenario calm(Shape shape, ReplicaContext.Limits limits, WalOptions wal) {
    return calm(Kind.STEADY, shape, limits, wal);
  }

  /** The kind decides whether its clocks drift: see {@link #skipsTime}. */
  public static Scenario calm(
      Kind kind, Shape shape, ReplicaContext.Limits limits, WalOptions wal) {
    var streams = new RandomStreams(kind, 1);
    return new Scenario(
        streams, Set.of(), shape, 0, 0, 0, limits, wal, Set.of(), 0, SimFaults.Honesty.HONEST);
  }

  /** The same scenario on other disks. */
  public Scenario onDisks(SimFaults.Honesty other) {
    return new Scenario(
        streams,
        features,
        shape,
        nanos,
        clients,
        keys,
        limits,
        wal,
        faults,
        faultEveryNanos,
        other);
  }

  public Scenario with(Feature only) {
    return new Scenario(
        streams,
        Set.of(only),
        shape,
        nanos,
        clients,
        keys,
        limits,
        wal,
        faults,
        faultEveryNanos,
        disks);
  }

  public boolean has(Feature feature) {
    return features.contains(feature);
  }

  /** The random stream of one part of the run, from its beginning. */
  public SplittableRandom random(String part) {
    return streams.of(part);
  }

  /** Whether a test controls the cluster, and nothing happens by itself. */
  public boolean isDirected() {
    return nanos == 0;
  }

  /** Whether the leaderless keyspace gets the usual clients, and the administrator's moves. */
  public boolean isMostlyLeaderless() {
    return streams.kind() == Kind.LEADERLESS;
  }

  /** Whether the administrator asks for little else than other numbers of shards. */
  public boolean isMostlyResharded() {
    return streams.kind() == Kind.INTERRUPTED;
  }

  /** Whether a heavy and a light user share the cluster. */
  public boolean isShared() {
    return streams.kind() == Kind.SHARED;
  }

  /** Whether the keyspace of these two users is leaderless. */
  public boolean sharesLeaderlessKeyspace() {
    return isShared() && random("shared keyspace").nextInt(4) == 0;
  }

  /** Whether the run skips time, in which monotonic clocks must not drift. */
  public boolean skipsTime() {
    return Set.of(Kind.AGED, Kind.RETURNED, Kind.MIRRORED).contains(streams.kind());
  }

  /** Whether a fault may cost a node its data: with its disk, or by a power failure. */
  public boolean mayLoseNodes() {
    return has(Feature.RELAXED_SYNC)
        || has(Feature.LOST_SHARDS)
        || faults.contains(Fault.WIPED_DISK);
  }

  /** How long no fault happens: a lost node would keep the cluster from using a new mode. */
  public long calmNanos() {
    return isMostlyLeaderless() ? 3 * SECOND : SECOND;
  }

  /** Hardly a cut outlasts a split as well as the faults, so such cuts go on after the faults. */
  public long cutsUntilNanos() {
    return has(Feature.RESHARDS_DURING_HOLDS)
        ? nanos + Simulation.REQUESTS_AFTER_FAULTS_NANOS - SECOND
        : nanos;
  }

  /** A node's setting {@code zone}. A sixth node shares the machine of the first. */
  public String machine(int ordinal) {
    return has(Feature.ZONES) ? "m" + ordinal % 5 : "";
  }

  /** The room for the journals of a node, if it is small. */
  public OptionalLong journalChunks() {
    return has(Feature.SMALL_JOURNALS)
        ? OptionalLong.of(random("journals").nextLong(1, 4))
        : OptionalLong.empty();
  }

  /** The pretended time for each byte of a snapshot, a split or a merge. */
  public long nanosPerByte() {
    if (isMostlyResharded()) {
      return random("size").nextLong(MILLI / 10, MILLI / 2);
    }
    return has(Feature.LARGE_DATA) ? (10L << random("size").nextInt(5)) * MILLI / 1_000 : 0;
  }

  /** Extends a timeout if the data is large: each copy of a replica then takes seconds. */
  public long withTimeForCopies(long timeoutNanos) {
    return (has(Feature.LARGE_DATA) ? 4 : 1) * timeoutNanos;
  }

  /** Replicas try their files again, and the limit of repairs ends, within a run. */
  public RepairOptions repairs(boolean isAutomatic) {
    return new RepairOptions(
        isAutomatic,
        isDirected() ? Duration.ofDays(1) : Duration.ofSeconds(5),
        Duration.ofSeconds(3));
  }

  public NodeComponents.Options nodeOptions(RepairPolicy repairs, Set<Integer> upgradeWithout) {
    return new NodeComponents.Options(
        wal.sync(),
        RAFT,
        limits,
        balancerLimits(),
        finishUpgradeAfter(),
        upgradeWithout,
        sweepInterval(),
        outageLimit(),
        comparisons(),
        repairs);
  }

  /**
   * Leaderless replicas are replaced, and deletions forgotten, so soon that nodes and messages
   * often come back afterwards.
   */
  private BalancerLimits balancerLimits() {
    if (!isMostlyLeaderless()) {
      return BALANCER_LIMITS;
    }
    // No shard outlives the loss of one voter while another one is replaced.
    return balancerLimits(
        mayLoseNodes() ? BALANCER_LIMITS.deadAfterMillis() : 1_500,
        250L << random("deletions").nextInt(4));
  }

  private static BalancerLimits balancerLimits(long deadAfterMillis, long deletionsKeptMillis) {
    return new BalancerLimits(deadAfterMillis, 50, 1, 8, 4, 400, 5_000, 1_000, deletionsKeptMillis);
  }

  /**
   * The usual faults set the date of a cluster's only node and kill that node at once, which
   * nothing can tell from an outage. So these clusters have a low limit, as the manual advises for
   * such clocks.
   */
  private Duration outageLimit() {
    return isDirected() || skipsTime() ? ClusterClock.DEFAULT_OUTAGE_LIMIT : Duration.ofMinutes(1);
  }

  /** A quarter of the upgrades begin below the floor of feature levels. */
  public ClusterState firstState(BootstrapRecord record) {
    ClusterState first = ClusterMap.initialState(record);
    SplittableRandom random = random("first level");
    return has(Feature.UPGRADE) && random.nextInt(4) == 0
        ? FormedCluster.atLevel(first, random.nextInt(FeatureLevel.FIRST, FeatureLevel.OLDEST))
        : first;
  }

  /** Half of the upgrades stay open for a while, so that nodes can go back. */
  private Duration finishUpgradeAfter() {
    if (isDirected()) {
      return Duration.ofMinutes(10);
    }
    return has(Feature.UPGRADE) && random("open upgrade").nextBoolean()
        ? Duration.ofSeconds(3)
        : Duration.ofMillis(100);
  }

  private Duration sweepInterval() {
    return isDirected()
        ? DIRECTED_SWEEP_INTERVAL
        : Duration.ofSeconds(has(Feature.RARE_SWEEPS) ? 15 : 1);
  }

  /** Pages of a few pairs, and views that are replaced while a shard is compared. */
  private ComparisonOptions comparisons() {
    if (isDirected()) {
      return new ComparisonOptions(Optional.empty(), 4, 10 * MILLI);
    }
    SplittableRandom random = random("comparison options");
    return new ComparisonOptions(
        Optional.of(Duration.ofMillis(500L << random.nextInt(5)))
            .filter(_ -> has(Feature.COMPARISONS)),
        2 + random.nextInt(13) * 3,
        random.nextInt(7) * 10L * MILLI);
  }
}
