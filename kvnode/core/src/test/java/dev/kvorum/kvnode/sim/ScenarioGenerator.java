package dev.kvorum.kvnode.sim;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.DiskSpaceLimits;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.sim.Scenario.Kind;
import dev.kvorum.kvnode.sim.Scenario.Shape;
import dev.kvorum.kvnode.sim.faults.Fault;
import dev.kvorum.kvnode.sim.world.SimFaults;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Draws the {@link Scenario} of a seed. It uses the seed only through its random streams. */
final class ScenarioGenerator {

  /** Half of the seeds have logs that hold only a second or two of writes. */
  private static final long LOG_BYTES_MIN = 512;

  /** A slice of a copy or a sweep then has a single pair. */
  private static final int SLICE_BYTES_MIN = 32;

  /** So small that leaders change while a snapshot is sent. */
  private static final int CHUNK_BYTES_MIN = 8;

  /**
   * Each chunk takes a round trip, and snapshots must arrive within a run, also with a history of
   * values.
   */
  private static final int CHUNK_BYTES_MIN_WITH_DISTANCES = 128;

  /** The keyspaces of restores make meta so large that smaller chunks take half a minute. */
  private static final int CHUNK_BYTES_MIN_WITH_RESTORES = 32;

  /** Meta's entries of comparisons go on in a healed cluster, and must leave room for writes. */
  private static final long ENTRY_BYTES_MIN_WITH_COMPARISONS = 16 << 10;

  /** Half of it must hold those entries for as long as a snapshot of meta takes. */
  private static final long LOG_BYTES_HARD_MIN_WITH_COMPARISONS = 128 << 10;

  /** The other features need the usual clients or faults. */
  private static final Set<Feature> FEATURES_OF_AGED_SEEDS =
      Set.of(
          Feature.LEADERLESS,
          Feature.SMALL_JOURNALS,
          Feature.UPGRADE,
          Feature.DISTANCES,
          Feature.LATE_SLICES);

  /** The other features need the clients and the administrators of the usual run. */
  private static final Set<Feature> FEATURES_OF_RETURNED_SEEDS =
      Set.of(
          Feature.LEADERLESS,
          Feature.WRITERS,
          Feature.SMALL_JOURNALS,
          Feature.DISTANCES,
          Feature.SLOW_READS,
          Feature.LATE_SLICES);

  /** These faults cost a node its data or its date, which those seeds plan by themselves. */
  private static final Set<Fault> NOT_IN_RETURNED_SEEDS =
      Set.of(
          Fault.WIPED_DISK,
          Fault.DAMAGE,
          Fault.DAMAGED_ENGINE,
          Fault.LOST_STATE,
          Fault.SHARED_ERRORS,
          Fault.IMPOSTOR,
          Fault.WALL_JUMP);

  /** These faults cost a node its identity or its date. */
  private static final Set<Fault> NOT_IN_MIRRORED_SEEDS =
      Set.of(Fault.WIPED_DISK, Fault.DAMAGE, Fault.IMPOSTOR, Fault.WALL_JUMP);

  /** The other features need the usual clients. */
  private static final Set<Feature> FEATURES_OF_MIRRORED_SEEDS =
      Set.of(Feature.DISTANCES, Feature.SLOW_READS, Feature.LATE_SLICES);

  private final Kind kind;
  private final RandomStreams streams;
  private final Set<Feature> features = EnumSet.noneOf(Feature.class);

  ScenarioGenerator(RandomStreams streams) {
    this.streams = streams;
    kind = streams.kind();
    if (kind == Kind.RECORDED && streams.deciding(Feature.TRANSACTIONS).nextBoolean()) {
      features.add(Feature.TRANSACTIONS);
    }
    if (kind == Kind.RECOVERED && streams.deciding(Feature.FULL_HISTORY).nextInt(16) == 0) {
      features.addAll(Kind.RECORDED.features());
      features.add(Feature.TRANSACTIONS);
    }
    for (Feature feature : Feature.values()) {
      boolean isPossible = feature.parent().map(features::contains).orElse(true);
      if (kind.features().contains(feature) || isPossible && feature.isDrawn(streams)) {
        features.add(feature);
      }
    }
    if (kind == Kind.AGED) {
      features.retainAll(FEATURES_OF_AGED_SEEDS);
    }
    if (kind == Kind.RETURNED) {
      features.retainAll(FEATURES_OF_RETURNED_SEEDS);
    }
    if (kind == Kind.MIRRORED) {
      features.retainAll(FEATURES_OF_MIRRORED_SEEDS);
    }
    if (kind == Kind.SHARED) {
      features.remove(Feature.LARGE_DATA); // a copy of one large value would take a minute
    }
    if (kind == Kind.INTERRUPTED && streams.of("late slices").nextBoolean()) {
      features.add(Feature.LATE_SLICES);
    }
  }

  Scenario generate(long seconds) {
    Shape shape = shape();
    WalOptions wal = wal();
    SplittableRandom load = streams.of("load");
    return new Scenario(
        streams,
        features,
        shape,
        seconds * SECOND,
        clients(load),
        keys(load),
        limits(wal),
        wal,
        kind == Kind.AGED ? Set.of() : faults(shape),
        streams.of("fault rate").nextLong(100 * MILLI, SECOND),
        SimFaults.Honesty.HONEST);
  }

  /** A kind that has much other work gets few of the usual clients. */
  private int clients(SplittableRandom load) {
    return switch (kind) {
      case LEADERLESS, AGED, MIRRORED -> 0;
      case SHARED -> 1;
      case TRANSACTED, RECORDED, RECOVERED, INTERRUPTED, RETURNED -> load.nextInt(3, 4);
      case STEADY, RESHAPED, DECEIVED, BACKED_UP, COUNTED, COMPARED, ZONED -> load.nextInt(3, 11);
    };
  }

  private int keys(SplittableRandom load) {
    if (kind == Kind.INTERRUPTED) {
      return load.nextInt(30, 60); // many of them are not written again during a copy
    }
    return kind == Kind.LEADERLESS ? 1 : load.nextInt(3, 9);
  }

  private Shape shape() {
    SplittableRandom random = streams.of("shape");
    int shards = random.nextInt(1, 4) + (kind == Kind.TRANSACTED ? 1 : 0);
    int replicas =
        switch (random.nextInt(10)) {
          case 0 -> 1;
          case 1 -> 5;
          default -> 3;
        };
    if (kind == Kind.LEADERLESS || kind == Kind.RECOVERED) {
      shards = 1;
      replicas = 3;
    }
    if (kind == Kind.RETURNED && replicas == 3 && random.nextInt(6) == 0) {
      replicas = 5; // only these clusters can give up two nodes
    }
    return new Shape(nodes(replicas, random), shards, replicas, engine());
  }

  private int nodes(int replicas, SplittableRandom random) {
    if (features.contains(Feature.ZONES)) {
      return 5;
    }
    if (replicas != 3) {
      return replicas;
    }
    if (kind == Kind.LEADERLESS) {
      return random.nextInt(4) == 0 ? 3 : 4; // most with a node to which replicas can move
    }
    if (kind == Kind.AGED) {
      return random.nextInt(3, 5);
    }
    // With nodes to spare a keyspace can be founded while one is cut off.
    return features.contains(Feature.KEYSPACES) || random.nextInt(8) == 0 ? 5 : 3;
  }

  /** Mostly memory: files make a run slower. */
  private EngineKind engine() {
    int choices = kind == Kind.INTERRUPTED ? 4 : kind == Kind.SHARED ? 16 : 32;
    return switch (streams.of("engine").nextInt(choices)) {
      case 0, 1 -> EngineKind.ROCKSDB;
      case 2 -> EngineKind.LMDB;
      case 3 -> EngineKind.LEVELDB;
      default -> EngineKind.MEMORY;
    };
  }

  /** So small that logs are compacted and followers get snapshots all the time. */
  private ReplicaContext.Limits limits(WalOptions wal) {
    SplittableRandom random = streams.of("limits");
    long soft = LOG_BYTES_MIN << random.nextInt(6);
    if (kind == Kind.SHARED) {
      return limitsForLargeValues(wal, random);
    }
    boolean compares = features.contains(Feature.COMPARISONS);
    return new ReplicaContext.Limits(
        64,
        soft,
        Math.max(compares ? LOG_BYTES_HARD_MIN_WITH_COMPARISONS : 0, 64 * soft),
        random.nextInt(100, 4000),
        Math.max(chunkBytesMin(), CHUNK_BYTES_MIN << random.nextInt(8)),
        DiskSpaceLimits.of(wal).clearBytes(),
        Math.max(compares ? ENTRY_BYTES_MIN_WITH_COMPARISONS : 0, 8 * soft),
        SLICE_BYTES_MIN << streams.of("slices").nextInt(kind == Kind.INTERRUPTED ? 4 : 8));
  }

  /** The log has room for all large writes that a node admits, and only its queue is short. */
  private static ReplicaContext.Limits limitsForLargeValues(
      WalOptions wal, SplittableRandom random) {
    return new ReplicaContext.Limits(
        64,
        16L << 10 << random.nextInt(8),
        64 << 20,
        random.nextInt(100, 4000),
        32 << 10,
        DiskSpaceLimits.of(wal).clearBytes(),
        32 << 20,
        SLICE_BYTES_MIN << random.nextInt(4, 8));
  }

  private int chunkBytesMin() {
    if (features.contains(Feature.DISTANCES)
        || kind == Kind.MIRRORED
        || features.contains(Feature.LOST_SHARDS)
        || features.contains(Feature.FULL_HISTORY)) {
      return CHUNK_BYTES_MIN_WITH_DISTANCES;
    }
    return features.contains(Feature.BACKUPS) || features.contains(Feature.FILLS)
        ? CHUNK_BYTES_MIN_WITH_RESTORES
        : CHUNK_BYTES_MIN;
  }

  private WalOptions wal() {
    SplittableRandom random = streams.of("log");
    return new WalOptions(
        random.nextInt(4 << 10, 64 << 10), 16 << 10, 2 << 10, random.nextInt(3), sync(random));
  }

  private SyncPolicy sync(SplittableRandom random) {
    if (!features.contains(Feature.RELAXED_SYNC)) {
      return SyncPolicy.ALWAYS;
    }
    return random.nextBoolean()
        ? SyncPolicy.NEVER
        : SyncPolicy.every(Duration.ofMillis(random.nextLong(10, 2_000)));
  }

  /** The faults that the scenario needs, and a few of all: those that draw the lowest numbers. */
  private Set<Fault> faults(Shape shape) {
    Stream<Fault> drawn =
        Stream.of(Fault.values())
            .filter(fault -> kind != Kind.RETURNED || !NOT_IN_RETURNED_SEEDS.contains(fault))
            .filter(fault -> kind != Kind.MIRRORED || !NOT_IN_MIRRORED_SEEDS.contains(fault))
            .sorted(Comparator.comparingLong(fault -> streams.deciding(fault).nextLong()))
            .limit(streams.of("fault count").nextInt(2, 7));
    Set<Enum<?>> chosen = new HashSet<>(features);
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    for (Fault fault :
        Stream.of(faultsOfKind(), needed(shape), drawn).flatMap(some -> some).toList()) {
      if (Exclusion.allows(fault, chosen)) {
        chosen.add(fault);
        faults.add(fault);
      }
    }
    if (faults.equals(Set.of(Fault.WIPED_DISK))) {
      faults.add(Fault.KILL); // only a minority of the nodes may be wiped, each of them once
    }
    return faults;
  }

  private Stream<Fault> needed(Shape shape) {
    if (features.contains(Feature.RELAXED_SYNC)) {
      return Stream.of(Fault.KILL); // most others are allowed for a few nodes only
    }
    // Most others need a second node.
    return shape.nodes() == 1 ? Stream.of(Fault.POWER_LOSS) : Stream.empty();
  }

  private Stream<Fault> faultsOfKind() {
    boolean coin = streams.of("fault of the kind").nextBoolean();
    return switch (kind) {
      case DECEIVED -> Stream.of(Fault.IMPOSTOR);
      case LEADERLESS -> coin ? Stream.of(Fault.HELD_BACK) : Stream.empty();
      case COUNTED -> Stream.of(coin ? Fault.RETURNING_LEADER : Fault.DEAF_FOLLOWER);
      case TRANSACTED, RECORDED -> coin ? Stream.of(Fault.WALL_JUMP) : Stream.empty();
      case INTERRUPTED -> Stream.of(Fault.SHARED_ERRORS, coin ? Fault.KILL : Fault.SLOW_BACKGROUND);
      case STEADY,
          RESHAPED,
          BACKED_UP,
          COMPARED,
          ZONED,
          RECOVERED,
          SHARED,
          AGED,
          RETURNED,
          MIRRORED ->
          Stream.empty();
    };
  }
}
