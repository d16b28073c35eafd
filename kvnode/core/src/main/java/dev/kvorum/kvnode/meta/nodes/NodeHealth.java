package dev.kvorum.kvnode.meta.nodes;

import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * What a running node knows to be wrong with itself. Nodes tell each other in the answers to pings.
 *
 * @param boot of the node that has told this
 * @param syncMillis how long its log usually takes for a write; while the disk hangs, how long the
 *     running one has taken
 * @param pausedPercent of the last seconds, in which its process got no processor
 * @param reached the nodes that answer its pings
 * @param cutOffFrom the nodes that don't, although they run
 * @param logDamage what is wrong with its log, so that it has opened no replica; empty if nothing
 * @param rebuilt the running operations for which it has rebuilt a replica
 * @param forked the shards whose replica there contradicts a leader (safety rule 3b)
 */
public record NodeHealth(
    long boot,
    Disk disk,
    long syncMillis,
    long pausedPercent,
    List<Long> reached,
    List<Long> cutOffFrom,
    List<DamagedReplica> damaged,
    String logDamage,
    List<Long> rebuilt,
    @OmittedIfDefault List<Long> forked) {

  /** Also of a node whose health is unknown. */
  public static final NodeHealth SOUND =
      new NodeHealth(0, Disk.OK, 0, 0, List.of(), List.of(), List.of(), "", List.of(), List.of());

  private static final int STARVED_PERCENT = 40;

  /** The disk of the log. */
  public enum Disk {
    OK,
    /** Much slower than those of most other nodes. */
    SLOW,
    /** A write has not returned for seconds. */
    HUNG
  }

  /** Whether a damaged replica is rebuilt, or why not. */
  public enum Repair {
    AUTOMATIC,
    /** An administrator has asked for it. */
    REQUESTED,
    TURNED_OFF,
    /** The disk has needed too many repairs lately. */
    TOO_OFTEN
  }

  /**
   * @param hasState false once it serves no reads and applies no entries any more
   * @param cause empty for a replica that is rebuilt only on request
   */
  public record DamagedReplica(
      long replica, long shard, boolean hasState, Repair repair, String cause) {
    public boolean isDamaged() {
      return !cause.isEmpty();
    }
  }

  public NodeHealth {
    reached = List.copyOf(reached);
    cutOffFrom = List.copyOf(cutOffFrom);
    damaged = List.copyOf(damaged);
    rebuilt = List.copyOf(rebuilt);
    forked = List.copyOf(forked);
  }

  public boolean isStarved() {
    return pausedPercent >= STARVED_PERCENT;
  }

  public boolean isLogDamaged() {
    return !logDamage.isEmpty();
  }

  /** Whether none of its replicas can take a write. */
  public boolean isDisabled() {
    return disk == Disk.HUNG || isLogDamaged();
  }

  /** Whether its replicas answer, but much later than others. */
  public boolean isSlow() {
    return disk == Disk.SLOW || isStarved();
  }

  public Optional<DamagedReplica> damageOf(long replica) {
    return damaged.stream().filter(each -> each.replica() == replica).findFirst();
  }

  /** Whether a replica there can't stand in for another one that fails. */
  public boolean rulesOut(long replica) {
    return isDisabled() || damageOf(replica).isPresent();
  }

  /** The worst of its troubles, as a clause about the node; empty if it has none. */
  public Optional<String> sickness() {
    return sickness(_ -> true, _ -> true, true);
  }

  /** The same, as far as it concerns the links to some nodes, and the replicas of some shards. */
  public Optional<String> sickness(
      LongPredicate ofNode, LongPredicate ofShard, boolean countsSlowness) {
    if (isLogDamaged()) {
      return Optional.of("its log is damaged");
    } else if (disk == Disk.HUNG) {
      return Optional.of("its disk hangs");
    } else if (damaged.stream().anyMatch(each -> ofShard.test(each.shard()))) {
      return Optional.of("it has replicas to rebuild");
    } else if (cutOffFrom.stream().anyMatch(ofNode::test)) {
      return Optional.of("it can't reach a node that runs");
    } else if (!countsSlowness) {
      return Optional.empty();
    } else if (isStarved()) {
      return Optional.of("it gets too little processor time");
    }
    return disk == Disk.SLOW ? Optional.of("its disk is slow") : Optional.empty();
  }
}
