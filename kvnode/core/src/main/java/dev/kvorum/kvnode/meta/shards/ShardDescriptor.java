package dev.kvorum.kvnode.meta.shards;

import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.raft.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/**
 * The desired state of a shard.
 *
 * @param id never reused; 0 is meta itself
 * @param keyspace empty for meta
 * @param range the hashes that it owns, or will own as a planned child; a split's parent and a
 *     merge's receiver get their new range when the step is reached
 * @param epoch raised by each step that its replicas are to carry out
 * @param replicas its replicas, one on a node at most
 * @param change the step, until it is known to be carried out
 * @param settings that its replicas have, or get by the step
 * @param deletions of a leaderless shard
 * @param comparison of its replicas
 */
public record ShardDescriptor(
    long id,
    String keyspace,
    HashRange range,
    long epoch,
    List<Placement> replicas,
    ShardChange change,
    ShardPhase phase,
    @OmittedIfDefault ShardSettings settings,
    @OmittedIfDefault DeletionBounds deletions,
    @OmittedIfDefault ShardComparison comparison) {

  /** Shard id of the meta group. */
  public static final long META = 0;

  public static final long FIRST_EPOCH = 1;

  public ShardDescriptor {
    replicas = List.copyOf(replicas);
    Invariant.check(
        replicas.stream().map(Placement::node).distinct().count() == replicas.size(),
        "a shard has one replica on a node");
  }

  /** A shard that has all its replicas from its beginning. */
  public static ShardDescriptor first(
      long id, String keyspace, HashRange range, List<Placement> replicas, ShardPhase phase) {
    return new ShardDescriptor(
        id,
        keyspace,
        range,
        FIRST_EPOCH,
        replicas,
        ShardChange.NONE,
        phase,
        ShardSettings.INITIAL,
        DeletionBounds.NONE,
        ShardComparison.NONE);
  }

  /** Stands for the shard of a replica that the map doesn't have, as after a merge. */
  public static ShardDescriptor retired(long id, String keyspace) {
    return first(id, keyspace, HashRange.ALL, List.of(), ShardPhase.ABSORBED);
  }

  public OptionalLong replicaOn(long node) {
    return placeOn(node).stream().mapToLong(Placement::replica).findFirst();
  }

  public Optional<Placement> placeOn(long node) {
    for (Placement place : replicas) {
      if (place.node() == node) {
        return Optional.of(place);
      }
    }
    return Optional.empty();
  }

  /** The replica on a node, unless it has left. */
  public Optional<Placement> memberOn(long node) {
    return placeOn(node).filter(place -> place.standing() != IntendedRole.LEAVING);
  }

  public Optional<Placement> place(long replica) {
    for (Placement place : replicas) { // no stream, as each request calls this
      if (place.replica() == replica) {
        return Optional.of(place);
      }
    }
    return Optional.empty();
  }

  public List<Long> nodes() {
    return replicas.stream().map(Placement::node).toList();
  }

  /** Nodes that its leader may be on. */
  public List<Long> votingNodes() {
    return voters().stream().map(Placement::node).toList();
  }

  public List<Placement> voters() {
    return replicas.stream().filter(place -> place.standing() == IntendedRole.VOTER).toList();
  }

  /** Its replicas that the last comparison has found to differ, or could not read. */
  public List<Placement> suspects() {
    return replicas.stream()
        .filter(place -> comparison.suspects().contains(place.replica()))
        .toList();
  }

  public boolean isSuspect(long node) {
    return !comparison.suspects().isEmpty() // no stream for most shards, as requests call this
        && suspects().stream().anyMatch(place -> place.node() == node);
  }

  /** Then only a person can tell which replica is right. */
  public boolean hasOnlySuspects() {
    return !comparison.suspects().isEmpty() && votingNodes().stream().allMatch(this::isSuspect);
  }

  public int majority() {
    return voters().size() / 2 + 1;
  }

  public List<Long> nodesBesides(long node) {
    return nodes().stream().filter(other -> other != node).toList();
  }

  /** How many voters beyond a majority are on some nodes; negative without a majority. */
  public int spareVoters(LongPredicate isCounted) {
    return (int) votingNodes().stream().filter(isCounted::test).count() - majority();
  }

  public boolean isMeta() {
    return id == META;
  }

  /** Whether the replicas have carried out their last step, as far as meta knows. */
  public boolean isSettled() {
    return change.equals(ShardChange.NONE);
  }

  /**
   * Whether every replica votes, or has left: no move is under way, whatever operations say. Those
   * of leaderless shards are kept for a while after they have left.
   */
  public boolean hasOnlyVoters() {
    return replicas.stream()
        .allMatch(
            place ->
                place.standing() == IntendedRole.VOTER
                    || place.standing() == IntendedRole.LEAVING && isSettled());
  }

  /** The members that this epoch asks for. */
  public Membership membership() {
    return Placement.membership(replicas, epoch);
  }

  /** The members that its group begins with, if these are its first replicas. */
  public Membership firstMembership() {
    return Placement.membership(replicas, FIRST_EPOCH);
  }

  /** The next epoch, which asks for a step. */
  public ShardDescriptor withNextStep(ShardChange next) {
    Invariant.check(isSettled(), "one step at a time");
    return withReplacedStep(next);
  }

  /** The next epoch, whose step replaces that of the last one. */
  public ShardDescriptor withReplacedStep(ShardChange next) {
    return new ShardDescriptor(
        id, keyspace, range, epoch + 1, replicas, next, phase, settings, deletions, comparison);
  }

  public ShardDescriptor settled() {
    return new ShardDescriptor(
        id,
        keyspace,
        range,
        epoch,
        replicas,
        ShardChange.NONE,
        phase,
        settings,
        deletions,
        comparison);
  }

  public ShardDescriptor with(List<Placement> changed) {
    return new ShardDescriptor(
        id, keyspace, range, epoch, changed, change, phase, settings, deletions, comparison);
  }

  public ShardDescriptor with(HashRange changed) {
    return new ShardDescriptor(
        id, keyspace, changed, epoch, replicas, change, phase, settings, deletions, comparison);
  }

  public ShardDescriptor with(ShardPhase changed) {
    return new ShardDescriptor(
        id, keyspace, range, epoch, replicas, change, changed, settings, deletions, comparison);
  }

  public ShardDescriptor with(ShardSettings changed) {
    return new ShardDescriptor(
        id, keyspace, range, epoch, replicas, change, phase, changed, deletions, comparison);
  }

  public ShardDescriptor with(DeletionBounds changed) {
    return new ShardDescriptor(
        id, keyspace, range, epoch, replicas, change, phase, settings, changed, comparison);
  }

  public ShardDescriptor with(ShardComparison changed) {
    return new ShardDescriptor(
        id, keyspace, range, epoch, replicas, change, phase, settings, deletions, changed);
  }

  public ShardDescriptor in(String renamedKeyspace) {
    return new ShardDescriptor(
        id,
        renamedKeyspace,
        range,
        epoch,
        replicas,
        change,
        phase,
        settings,
        deletions,
        comparison);
  }

  public ShardDescriptor withAnother(Placement added) {
    List<Placement> more = new ArrayList<>(replicas);
    more.add(added);
    return with(more);
  }

  public ShardDescriptor withStanding(long replica, IntendedRole intendedRole) {
    List<Placement> changed = new ArrayList<>(replicas);
    changed.replaceAll(place -> place.replica() == replica ? place.as(intendedRole) : place);
    return with(changed);
  }

  public ShardDescriptor without(long replica) {
    return with(replicas.stream().filter(place -> place.replica() != replica).toList());
  }

  public ShardDescriptor withoutLeaving() {
    return with(
        replicas.stream().filter(place -> place.standing() != IntendedRole.LEAVING).toList());
  }
}
