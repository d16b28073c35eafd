package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Says which voters of one shard should lead it: those that are no suspects, if one is reachable;
 * among them those with room on their disks, if one has; among them the healthiest; among them
 * those in the preferred zones, if one there is reachable, and among them those that are near a
 * majority. A write takes the leader's round trip to a majority.
 *
 * <p>A leader may stay up to twice the margin that a new one must keep. Otherwise a round trip that
 * varies around the limit moves the leadership back and forth.
 */
final class LeaderPreference {

  /** Zones of one region differ by less. */
  private static final long MARGIN_MICROS_MIN = 2_500;

  /** With long round trips the margin is this part of the shortest. */
  private static final int MARGIN_DIVISOR = 4;

  private final BalancerContext cluster;
  private final ShardDescriptor shard;

  /** The nodes of the voters that may lead, as far as suspects, disks and zones decide. */
  private final List<Long> candidates;

  /** By node, the round trip to a majority; missing where it is unknown. */
  private final Map<Long, Long> majorityMicros = new HashMap<>();

  private final Optional<Long> nearest;
  private final boolean anyIsSound;
  private final boolean anyHasRoom;
  private final Optional<Ailments> fewestAilments;

  LeaderPreference(BalancerContext cluster, ShardDescriptor shard) {
    this.cluster = cluster;
    this.shard = shard;
    List<Long> voters = shard.voters().stream().map(Placement::node).toList();
    // A node that only restarts still counts. Otherwise leaders go to a far node and back.
    List<Long> alive = voters.stream().filter(node -> !cluster.isDead(node)).toList();
    for (long node : alive) {
      toMajority(node, alive, shard.majority())
          .ifPresent(micros -> majorityMicros.put(node, micros));
    }
    anyIsSound =
        voters.stream()
            .anyMatch(node -> cluster.seenOf(node).reachable() && !shard.isSuspect(node));
    List<Long> trusted = voters.stream().filter(node -> !isRuledOutAsSuspect(node)).toList();
    anyHasRoom =
        trusted.stream()
            .anyMatch(node -> cluster.seenOf(node).reachable() && !cluster.isDiskFull(node));
    List<Long> withRoom =
        trusted.stream()
            .filter(node -> cluster.takesReplica(node) && !isRuledOutByDisk(node))
            .toList();
    // A node that is being emptied leads rather than one whose disk hangs or whose replica is
    // damaged.
    boolean areAllRuledOut =
        !withRoom.isEmpty() && withRoom.stream().allMatch(node -> ailments(node).isRuledOut());
    fewestAilments =
        (areAllRuledOut ? trusted : withRoom)
            .stream()
                .filter(
                    node ->
                        cluster.seenOf(node).reachable()
                            && !cluster.isDead(node)
                            && !isRuledOutByDisk(node))
                .map(this::ailments)
                .min(Ailments.FEWEST_FIRST);
    List<Long> usable = withRoom.stream().filter(node -> !isRuledOutByHealth(node)).toList();
    List<Long> preferred = usable.stream().filter(this::isInLeaderZone).toList();
    candidates = preferred.isEmpty() ? usable : preferred;
    nearest =
        candidates.stream()
            .filter(majorityMicros::containsKey)
            .min(Comparator.comparingLong(this::majorityMicros));
  }

  boolean hasCandidates() {
    return !candidates.isEmpty();
  }

  /** Whether the leadership may go to a node. */
  boolean isEligible(long node) {
    return candidates.contains(node) && !isFarther(node, 1);
  }

  /**
   * Whether a node may take over from a leader that has to go at once. A replica that a move is
   * about to remove would hand the leadership back.
   */
  boolean mayTakeOverAtOnce(long node) {
    return cluster.seenOf(node).reachable()
        && !isRuledOutAsSuspect(node)
        && !isRuledOutByHealth(node)
        && !cluster.seen().flapping().contains(node)
        && cluster.state().moveOf(shard.id()).filter(move -> removes(move, node)).isEmpty();
  }

  private boolean removes(Operation.Move move, long node) {
    return move.isReplacement()
        ? move.to() == node && shard.place(move.replaces()).isPresent()
        : move.from() == node && move.isPastCommit();
  }

  /** Why a node that can take replicas should not lead; empty if it may. */
  Optional<String> objection(long node) {
    if (isRuledOutAsSuspect(node)) {
      return Optional.of("its replica of shard %d is a suspect".formatted(shard.id()));
    }
    if (isRuledOutByDisk(node)) {
      return Optional.of("its disk is full");
    }
    if (isRuledOutByHealth(node)) {
      return Optional.of(cluster.health(node).sickness().orElse("a node that runs can't reach it"));
    }
    if (!candidates.contains(node)) {
      return Optional.of(
          "it is outside the preferred zones (%s)"
              .formatted(String.join(", ", cluster.state().leaderZones())));
    }
    return nearest
        .filter(_ -> isFarther(node, 2))
        .map(
            best ->
                "its round trip to a majority is %s, and another node's is %s"
                    .formatted(millis(node), millis(best)));
  }

  /** 0 if it is unknown. */
  long majorityMicros(long node) {
    return majorityMicros.getOrDefault(node, 0L);
  }

  /** If all voters are equally sick, none is ruled out. */
  boolean isRuledOutByHealth(long node) {
    return fewestAilments
        .filter(fewest -> Ailments.FEWEST_FIRST.compare(ailments(node), fewest) > 0)
        .isPresent();
  }

  /** What makes a node a bad leader, the worst first. */
  private record Ailments(boolean isRuledOut, int brokenLinks, boolean isSlow) {
    static final Comparator<Ailments> FEWEST_FIRST =
        Comparator.comparing(Ailments::isRuledOut)
            .thenComparingInt(Ailments::brokenLinks)
            .thenComparing(Ailments::isSlow);
  }

  private Ailments ailments(long node) {
    NodeHealth health = cluster.health(node);
    return new Ailments(
        health.rulesOut(shard.replicaOn(node).orElse(0)),
        cluster.brokenLinks(node),
        health.isSlow());
  }

  private boolean isRuledOutAsSuspect(long node) {
    return anyIsSound && shard.isSuspect(node);
  }

  private boolean isRuledOutByDisk(long node) {
    return anyHasRoom && cluster.isDiskFull(node);
  }

  private boolean isFarther(long node, int margins) {
    long shortest = nearest.map(this::majorityMicros).orElse(0L);
    return majorityMicros(node)
        > shortest + margins * Math.max(MARGIN_MICROS_MIN, shortest / MARGIN_DIVISOR);
  }

  private OptionalLong toMajority(long node, List<Long> alive, int majority) {
    long[] known =
        alive.stream()
            .flatMapToLong(other -> cluster.seen().roundTrips().between(node, other).stream())
            .sorted()
            .toArray();
    boolean isComplete = known.length == alive.size() && known.length >= majority;
    return isComplete ? OptionalLong.of(known[majority - 1]) : OptionalLong.empty();
  }

  private boolean isInLeaderZone(long node) {
    return cluster
        .node(node)
        .map(NodeInfo::zone)
        .filter(cluster.state().leaderZones()::contains)
        .isPresent();
  }

  private String millis(long node) {
    return String.format(Locale.ROOT, "%.1f ms", majorityMicros(node) / 1000.0);
  }
}
