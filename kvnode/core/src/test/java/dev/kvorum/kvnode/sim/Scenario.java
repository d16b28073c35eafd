package dev.kvorum.kvnode.sim;

import static dev.kvorum.kvnode.sim.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.EventQueue.SECOND;

import dev.kvorum.kvnode.compare.ComparisonOptions;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.DiskSpaceLimits;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.meta.BootstrapRecord;
import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.raft.RaftVariants;
import dev.kvorum.kvnode.shard.replica.ReplicaContext;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The cluster and the faults of one seed. Each seed has only a few kinds of faults, but often: all
 * kinds together would hide each other.
 *
 * @param nanos how long clients send requests and faults happen; then the cluster recovers
 * @param keys how many keys the clients share
 * @param faultEveryNanos the average time between faults
 * @param disks whether a force really makes data durable, once the cluster has begun
 */
record Scenario(
    long seed,
    Kind kind,
    Shape shape,
    long nanos,
    int clients,
    int keys,
    ReplicaContext.Limits limits,
    WalOptions wal,
    Set<Fault> faults,
    long faultEveryNanos,
    SimFaults.Honesty disks) {

  /** The events of a run besides faults. */
  enum Kind {
    /** Nodes and shards stay as they are, unless nodes are lost. */
    STEADY,
    /** An administrator splits and merges shards and drains nodes, all the time. */
    RESHAPED,
    /** Impostors answer at the addresses of nodes. */
    DECEIVED,
    /** All clients use a leaderless keyspace, whose replicas move between nodes. */
    LEADERLESS,
    /** As {@link #RESHAPED}, while cuts are made and backups restored. */
    BACKED_UP,
    /** As {@link #RESHAPED}, while applications add to counters as writers, and delete ranges. */
    COUNTED,
    /** As {@link #RESHAPED}, while replicas are compared and replaced. */
    COMPARED,
    /** As {@link #RESHAPED}, on five nodes in three zones, while the replication factor changes. */
    ZONED
  }

  record Shape(int nodes, int shards, int replicationFactor, EngineKind engine) {

    /** With nodes to spare, so that a keyspace can be founded while one is cut off. */
    private Shape spacious() {
      return replicationFactor == 3 ? new Shape(5, shards, 3, engine) : this;
    }

    /** Most with a node to spare, so that replicas can move. */
    private Shape leaderless(SplittableRandom random) {
      return new Shape(random.nextInt(4) == 0 ? 3 : 4, 1, 3, engine);
    }

    /** The record with which these nodes form a cluster of this shape. */
    BootstrapRecord formedBy(List<SimNode> nodes, UUID cluster) {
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
  static final BalancerLimits BALANCER_LIMITS = balancerLimits(5_000, 2_000);

  /**
   * Production's timeouts, with such small appends and caches that followers often need entries
   * from the log on disk.
   */
  static final RaftOptions RAFT =
      RaftVariants.of(RaftOptions.DEFAULT.slowDiskNanos(), 150 * MILLI, 1 << 10, 2 << 10);

  /** Longer than a directed test waits for anything, so that regular sweeps hide no missing one. */
  static final Duration DIRECTED_SWEEP_INTERVAL = Duration.ofSeconds(90);

  /** Half of the seeds have logs that hold only a second or two of writes. */
  private static final long LOG_BYTES_MIN = 512;

  /** So small that leaders change while a snapshot is sent. */
  private static final int CHUNK_BYTES_MIN = 8;

  /** Each chunk takes a round trip, and snapshots must arrive within a run. */
  private static final int CHUNK_BYTES_MIN_IN_ZONES = 128;

  /** The keyspaces of restores make meta so large that smaller chunks take half a minute. */
  private static final int CHUNK_BYTES_MIN_WITH_RESTORES = 32;

  /** Meta's entries of comparisons go on in a healed cluster, and must leave room for writes. */
  private static final long ENTRY_BYTES_MIN_WITH_COMPARISONS = 16 << 10;

  static Scenario of(long seed, long seconds) {
    return of(Kind.STEADY, seed, seconds);
  }

  static Scenario of(Kind kind, long seed, long seconds) {
    var random = new SplittableRandom(seed);
    Shape shape = shape(random);
    if (kind == Kind.LEADERLESS) {
      shape = shape.leaderless(random);
    } else if (kind == Kind.ZONED) {
      shape = new Shape(5, shape.shards(), shape.replicationFactor(), shape.engine());
    } else if (isWithKeyspaces(seed)) {
      shape = shape.spacious();
    }
    WalOptions wal = wal(random);
    return new Scenario(
        seed,
        kind,
        shape,
        seconds * SECOND,
        kind == Kind.LEADERLESS ? 0 : random.nextInt(3, 11),
        kind == Kind.LEADERLESS ? 1 : random.nextInt(3, 9),
        limits(
            random,
            wal,
            chunkBytesMin(kind, seed),
            hasComparisons(kind, seed) ? ENTRY_BYTES_MIN_WITH_COMPARISONS : 0),
        wal,
        faults(kind, seed, random, shape, wal.sync()),
        random.nextLong(100 * MILLI, SECOND),
        SimFaults.Honesty.HONEST);
  }

  private static int chunkBytesMin(Kind kind, long seed) {
    if (hasZones(seed)) {
      return CHUNK_BYTES_MIN_IN_ZONES;
    }
    return kind == Kind.BACKED_UP ? CHUNK_BYTES_MIN_WITH_RESTORES : CHUNK_BYTES_MIN;
  }

  /** The same scenario on other disks. */
  Scenario onDisks(SimFaults.Honesty other) {
    return new Scenario(
        seed, kind, shape, nanos, clients, keys, limits, wal, faults, faultEveryNanos, other);
  }

  /**
   * How many nodes may be lost for good so that every group keeps a majority: with their disks, or
   * by a power failure with relaxed sync. None in {@link Kind#DECEIVED}, as a suspended node needs
   * the answers of a majority of the others, and none in {@link Kind#ZONED}, whose shards may have
   * one replica.
   */
  int lostMax() {
    return kind == Kind.DECEIVED || hasMachines() ? 0 : (shape.replicationFactor() - 1) / 2;
  }

  /** A cluster without faults that a test controls. */
  static Scenario calm(Shape shape, ReplicaContext.Limits limits, WalOptions wal) {
    return new Scenario(
        1, Kind.STEADY, shape, 0, 0, 0, limits, wal, Set.of(), 0, SimFaults.Honesty.HONEST);
  }

  NodeComponents.Options nodeOptions() {
    return new NodeComponents.Options(
        wal.sync(),
        RAFT,
        limits,
        balancerLimits(),
        _ -> finishUpgradeAfter(),
        sweepInterval(),
        comparisons());
  }

  boolean hasComparisons() {
    return !isDirected() && hasComparisons(kind, seed);
  }

  /** Also in a quarter of the other kinds' seeds, but for the known ones, which find mutants. */
  private static boolean hasComparisons(Kind kind, long seed) {
    return kind == Kind.COMPARED || seed > KnownSeeds.COUNT && seed % 4 == 0;
  }

  /** Pages of a few pairs, and views that are replaced while a shard is compared. */
  private ComparisonOptions comparisons() {
    return new ComparisonOptions(
        Optional.of(Duration.ofMillis(500L << (seed % 5))).filter(_ -> hasComparisons()),
        isDirected() ? 4 : 2 + (int) (seed % 13) * 3,
        seed % 7 * 10 * MILLI);
  }

  private Duration sweepInterval() {
    return isDirected() ? DIRECTED_SWEEP_INTERVAL : Duration.ofSeconds(seed % 3 == 0 ? 15 : 1);
  }

  /**
   * Leaderless replicas are replaced, and deletions forgotten, so soon that nodes and messages
   * often come back afterwards.
   */
  private BalancerLimits balancerLimits() {
    if (!hasLeaderlessOnly()) {
      return BALANCER_LIMITS;
    }
    // No shard outlives the loss of one voter while another one is replaced.
    boolean losesNodes = wal.sync().relaxed() || faults.contains(Fault.WIPED_DISK);
    return balancerLimits(
        losesNodes ? BALANCER_LIMITS.deadAfterMillis() : 1_500, 250L << (seed % 4));
  }

  private static BalancerLimits balancerLimits(long deadAfterMillis, long deletionsKeptMillis) {
    return new BalancerLimits(deadAfterMillis, 50, 1, 8, 4, 400, 5_000, 1_000, deletionsKeptMillis);
  }

  /** How long no fault happens: a lost node would keep the cluster from using a new mode. */
  long calmNanos() {
    return hasLeaderlessOnly() ? 3 * SECOND : SECOND;
  }

  /** Whether somebody drains nodes and moves replicas. */
  boolean hasAdministrator() {
    return kind == Kind.RESHAPED
        || kind == Kind.LEADERLESS
        || kind == Kind.COMPARED
        || hasMachines()
        || hasBackups()
        || hasWriters();
  }

  /** Whether nodes name their machines, and the replication factor changes. */
  boolean hasMachines() {
    return kind == Kind.ZONED;
  }

  /** A node's setting {@code zone}. A sixth node shares the machine of the first. */
  String machine(int ordinal) {
    return hasMachines() ? "m" + ordinal % 5 : "";
  }

  boolean hasWriters() {
    return kind == Kind.COUNTED;
  }

  boolean hasBackups() {
    return kind == Kind.BACKED_UP;
  }

  /** Whether recorded restores fill keyspaces. Not in the known seeds, which find mutants. */
  boolean hasFills() {
    return hasBackups() && seed > KnownSeeds.COUNT;
  }

  /** Whether the requests of a cut reach its shards at very different times. */
  boolean hasLateHolds() {
    return hasBackups() && seed % 2 == 0;
  }

  /** Whether shards split or merge while a cut waits for a late view. Otherwise leaders change. */
  boolean hasReshardsDuringHolds() {
    return hasLateHolds() && seed % 4 == 0;
  }

  /** Hardly a cut outlasts a split as well as the faults, so such cuts go on after the faults. */
  long cutsUntilNanos() {
    return hasReshardsDuringHolds()
        ? nanos + Simulation.REQUESTS_AFTER_FAULTS_NANOS - SECOND
        : nanos;
  }

  /** Whether clients use keys with a TTL, and one node begins with a version that knows none. */
  boolean hasLocks() {
    return isMixed() && seed % 3 == 0;
  }

  /** Whether the threads of requests lose their processor while they read an engine. */
  boolean hasSlowReads() {
    return !isDirected() && seed % 7 == 6;
  }

  /**
   * The delay of all that a node sends. In some seeds the nodes are in zones, one of them far away:
   * then several appends and reads are in flight, and leaders move to the near nodes.
   */
  long distanceNanos(int ordinal) {
    if (isDirected() || !hasZones(seed)) {
      return 0;
    }
    return ordinal == seed % 11 ? 12 * MILLI : 2 * MILLI;
  }

  private static boolean hasZones(long seed) {
    return seed % 11 < 3;
  }

  /** Whether keyspaces come and go. */
  boolean hasKeyspaces() {
    return isMixed() && isWithKeyspaces(seed);
  }

  /** Whether there is a leaderless keyspace. */
  boolean hasLeaderless() {
    return hasLeaderlessOnly() || isMixed() && seed % 5 == 3;
  }

  /** Not in the known seeds, nor in odd ones: some of those find mutants. */
  boolean hasLeaderlessBackups() {
    return hasLeaderless() && seed > KnownSeeds.COUNT && seed % 2 == 0;
  }

  /** In some seeds the journals of a node have so little room that they overflow. */
  OptionalLong journalChunks() {
    return hasLeaderless() && seed > KnownSeeds.COUNT && seed % 7 < 3
        ? OptionalLong.of(1 + seed % 7)
        : OptionalLong.empty();
  }

  /** Whether no client uses another keyspace. */
  boolean hasLeaderlessOnly() {
    return kind == Kind.LEADERLESS;
  }

  private boolean isMixed() {
    return !isDirected() && !hasLeaderlessOnly();
  }

  /** Whether clients watch the changes of all keys. */
  boolean hasWatches() {
    return hasKeyspaces() && seed % 12 == 4;
  }

  private static boolean isWithKeyspaces(long seed) {
    return seed % 6 == 4;
  }

  /** Whether a test controls the cluster, and nothing happens by itself. */
  boolean isDirected() {
    return nanos == 0;
  }

  /** So long that most tests end before; short where all depends on it. */
  private Duration finishUpgradeAfter() {
    if (isDirected()) {
      return Duration.ofMinutes(10);
    }
    return hasKeyspaces()
            || hasLeaderless()
            || hasBackups()
            || (kind == Kind.COMPARED || hasMachines()) && !hasLocks()
        ? Duration.ofMillis(100)
        : Duration.ofSeconds(3);
  }

  private static Shape shape(SplittableRandom random) {
    EngineKind engine = switch (random.nextInt(32)) { // mostly memory: files make a run slower
          case 0, 8 -> EngineKind.ROCKSDB;
          case 16 -> EngineKind.LMDB;
          case 24 -> EngineKind.LEVELDB;
          default -> EngineKind.MEMORY;
        };
    int shards = random.nextInt(1, 4);
    return switch (random.nextInt(10)) {
      case 0 -> new Shape(1, shards, 1, engine);
      case 1 -> new Shape(5, shards, 3, engine);
      case 2 -> new Shape(5, shards, 5, engine);
      default -> new Shape(3, shards, 3, engine);
    };
  }

  /** So small that logs are compacted and followers get snapshots all the time. */
  private static ReplicaContext.Limits limits(
      SplittableRandom random, WalOptions wal, int chunkBytesMin, long entryBytesMin) {
    long soft = LOG_BYTES_MIN << random.nextInt(6);
    return new ReplicaContext.Limits(
        64,
        soft,
        64 * soft,
        random.nextInt(100, 4000),
        Math.max(chunkBytesMin, CHUNK_BYTES_MIN << random.nextInt(8)),
        DiskSpaceLimits.of(wal).clearBytes(),
        Math.max(entryBytesMin, 8 * soft));
  }

  private static WalOptions wal(SplittableRandom random) {
    return new WalOptions(
        random.nextInt(4 << 10, 64 << 10), 16 << 10, 2 << 10, random.nextInt(3), sync(random));
  }

  private static SyncPolicy sync(SplittableRandom random) {
    return switch (random.nextInt(10)) {
      case 0 -> SyncPolicy.NEVER;
      case 1 -> SyncPolicy.every(Duration.ofMillis(random.nextLong(10, 2_000)));
      default -> SyncPolicy.ALWAYS;
    };
  }

  private static Set<Fault> faults(
      Kind kind, long seed, SplittableRandom random, Shape shape, SyncPolicy sync) {
    var chosen = EnumSet.noneOf(Fault.class);
    int count = random.nextInt(2, 7);
    while (chosen.size() < count) {
      chosen.add(Fault.OF_ALL.get(random.nextInt(Fault.OF_ALL.size())));
    }
    if (sync.relaxed()) {
      chosen.add(Fault.KILL); // most others are allowed for a few nodes only
    } else if (shape.nodes() == 1) {
      chosen.add(Fault.POWER_LOSS); // most others need a second node
    }
    if (kind == Kind.DECEIVED) {
      chosen.add(Fault.IMPOSTOR);
    }
    if (kind == Kind.LEADERLESS && random.nextBoolean()) {
      chosen.add(Fault.HELD_BACK);
    }
    if (kind == Kind.COUNTED && seed > KnownSeeds.COUNT) {
      chosen.add(seed % 2 == 0 ? Fault.RETURNING_LEADER : Fault.DEAF_FOLLOWER);
    }
    return chosen;
  }
}
