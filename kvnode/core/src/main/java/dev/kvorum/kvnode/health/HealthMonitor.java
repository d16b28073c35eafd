package dev.kvorum.kvnode.health;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Judges the health of this node. Used on the replica thread, except {@link #answered}. */
public final class HealthMonitor {
  private static final long EVERY_NANOS = Duration.ofMillis(250).toNanos();

  /** Longer than a ping may take, together with the pause before the next. */
  private static final long UNREACHED_NANOS = Duration.ofSeconds(3).toNanos();

  /** Nodes notice at different times that another has died, or is back. */
  private static final long CUT_OFF_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long RECOVERY_NANOS = Duration.ofSeconds(8).toNanos();

  /** A disk is slow from this time for a sync on, if most nodes are so many times faster. */
  private static final long SLOW_MILLIS = 150;

  private static final int SLOW_FACTOR = 4;
  private static final long PAUSES_WINDOW_NANOS = Duration.ofSeconds(10).toNanos();

  /**
   * What the monitor asks.
   *
   * @param pausedNanos the sum of all pauses of the process
   * @param isHeard whether messages of a node arrive
   * @param damage the members of the node's health that are about its data
   * @param forked see {@link NodeHealth}
   */
  public record Sources(
      Clock clock,
      LongSupplier pausedNanos,
      Consumer<Runnable> probeDisk,
      LongPredicate isHeard,
      Supplier<Damage> damage,
      Supplier<List<Long>> forked) {}

  /** See {@link NodeHealth}. */
  public record Damage(List<NodeHealth.DamagedReplica> replicas, String log, List<Long> rebuilt) {}

  private record Paused(long atNanos, long sumNanos) {}

  private final long self;
  private final long boot;
  private final ClusterMap map;
  private final KnownHealth known;
  private final Sources sources;
  private final DiskProbe disk;
  private final Debouncer slowDisk;
  private final Map<Long, Long> answeredAt = new ConcurrentHashMap<>();
  private final Map<Long, Debouncer> cutOff = new HashMap<>();
  private final Deque<Paused> pauses = new ArrayDeque<>();
  private long nextAt;

  public HealthMonitor(long self, long boot, ClusterMap map, KnownHealth known, Sources sources) {
    this.self = self;
    this.boot = boot;
    this.map = map;
    this.known = known;
    this.sources = sources;
    disk = new DiskProbe(sources.probeDisk(), this::unpausedNanos);
    slowDisk = new Debouncer(0, RECOVERY_NANOS, unpausedNanos());
    nextAt = sources.clock().nanos();
  }

  /** A node has answered a ping. Thread-safe. */
  public void answered(long node, Optional<NodeHealth> health) {
    answeredAt.put(node, unpausedNanos());
    health.ifPresent(told -> known.set(node, told));
  }

  public void tick(long now) {
    if (now - nextAt < 0) {
      return;
    }
    nextAt = now + EVERY_NANOS;
    long unpaused = unpausedNanos();
    List<Long> others =
        map.state().map(ClusterState::nodes).orElse(List.of()).stream()
            .map(NodeInfo::id)
            .filter(node -> node != self)
            .toList();
    answeredAt.entrySet().removeIf(each -> unpaused - each.getValue() > UNREACHED_NANOS);
    List<Long> reached = others.stream().filter(answeredAt::containsKey).toList();
    known.retain(node -> node == self || reached.contains(node));
    cutOff.keySet().retainAll(others);
    disk.tick();
    Damage damage = sources.damage().get();
    known.setOwn(
        self,
        new NodeHealth(
            boot,
            judgeDisk(others.size() + 1, reached, unpaused),
            disk.syncMillis(),
            pausedPercent(now),
            reached,
            others.stream().filter(node -> isCutOff(node, reached, unpaused)).toList(),
            damage.replicas(),
            damage.log(),
            damage.rebuilt(),
            sources.forked().get()));
  }

  /**
   * It takes a majority of faster nodes to find a disk slow. It stays so while any node is much
   * faster, or the loss of a node would bring the leaders back.
   */
  private NodeHealth.Disk judgeDisk(int nodes, List<Long> reached, long now) {
    long own = disk.syncMillis();
    Map<Long, NodeHealth> told = known.byNode();
    long[] others =
        reached.stream()
            .filter(told::containsKey)
            .mapToLong(node -> known.of(node).syncMillis())
            .toArray();
    boolean isSlow =
        slowDisk.counts()
            ? own >= SLOW_MILLIS / 2
                && Arrays.stream(others).anyMatch(other -> other * SLOW_FACTOR / 2 <= own)
            : own >= SLOW_MILLIS
                && Arrays.stream(others).filter(other -> other * SLOW_FACTOR <= own).count()
                    > nodes / 2;
    NodeHealth.Disk unlessHung =
        slowDisk.update(isSlow, now) ? NodeHealth.Disk.SLOW : NodeHealth.Disk.OK;
    return disk.isHung() ? NodeHealth.Disk.HUNG : unlessHung;
  }

  /** A node runs if its messages arrive, or if it answers a third one. */
  private boolean isCutOff(long node, List<Long> reached, long now) {
    boolean isBroken =
        !reached.contains(node)
            && (sources.isHeard().test(node)
                || reached.stream().anyMatch(third -> known.of(third).reached().contains(node)));
    return cutOff
        .computeIfAbsent(node, _ -> new Debouncer(CUT_OFF_NANOS, RECOVERY_NANOS, now))
        .update(isBroken, now);
  }

  /** One long pause is over, so it counts for no more than a second. */
  private long pausedPercent(long now) {
    pauses.addLast(new Paused(now, sources.pausedNanos().getAsLong()));
    while (now - pauses.getFirst().atNanos() > PAUSES_WINDOW_NANOS) {
      pauses.removeFirst();
    }
    long sum = 0;
    long before = pauses.getFirst().sumNanos();
    for (Paused each : pauses) {
      sum += Math.clamp(each.sumNanos() - before, 0, Duration.ofSeconds(1).toNanos());
      before = each.sumNanos();
    }
    return 100 * sum / PAUSES_WINDOW_NANOS;
  }

  private long unpausedNanos() {
    return sources.clock().nanos() - sources.pausedNanos().getAsLong();
  }
}
