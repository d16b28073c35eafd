package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.MemberCommand.AddLearner;
import dev.kvorum.kvnode.meta.MemberCommand.Promote;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationCommand.Abort;
import dev.kvorum.kvnode.meta.Replacement;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Continues running moves. A dead replica leaves before its successor votes, and a live one after
 * (safety rule 15), so that as many voters as possible answer at every moment. A node has one
 * replica of a shard at most, so a replacement begins with the removal.
 */
final class MoveProgress {

  /** The map has no other mark of this end. A new text costs one early retry at most. */
  private static final String FILLED = "the disk of the new replica is full";

  private MoveProgress() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext
        .state()
        .moves()
        .map(move -> next(balancerContext, move))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<BalancerStep> next(BalancerContext balancerContext, Move move) {
    ShardDescriptor shard = balancerContext.state().shard(move.shard()).orElseThrow();
    if (!balancerContext.isFree(shard)) {
      return Optional.empty();
    }
    Optional<String> vain = reasonToAbort(balancerContext, move, shard);
    if (vain.isPresent()) {
      return abort(balancerContext, move, vain.get());
    }
    if (move.inPlace()) {
      return awaitRebuild(balancerContext, move, shard);
    }
    return balancerContext.hasCaughtUpMajority(shard)
        ? step(balancerContext, move, shard)
        : Optional.empty();
  }

  /** The replica's node does the work, when no suspect leads. */
  private static Optional<BalancerStep> awaitRebuild(
      BalancerContext cluster, Move move, ShardDescriptor shard) {
    if (!cluster.health(move.to()).rebuilt().contains(move.id())) {
      var _ = SuspectLeaders.delaysCopy(cluster, shard);
      return Optional.empty();
    }
    return cluster.commit(
        new OperationCommand.Rebuilt(move.id(), cluster.seen().receipt(move.id()), cluster.now()),
        "operation %d has ended".formatted(move.id()));
  }

  private static Optional<BalancerStep> step(
      BalancerContext balancerContext, Move move, ShardDescriptor shard) {
    Optional<Placement> from = shard.memberOn(move.from());
    Optional<Placement> to = move.arrivingIn(shard);
    String why = move.course().because();
    if (to.isEmpty() && SuspectLeaders.delaysCopy(balancerContext, shard)) {
      return Optional.empty();
    }
    Optional<Placement> replaced = shard.place(move.replaces());
    if (replaced.isPresent()) {
      return removeReplaced(balancerContext, shard, replaced.get(), why);
    }
    if (to.isEmpty()) {
      return balancerContext.commit(
          new AddLearner(shard.id(), shard.epoch(), move.to(), balancerContext.now()), why);
    }
    if (to.get().standing() == IntendedRole.LEAVING) {
      return Optional.empty(); // a retracted step has left it there; it is let go first
    }
    if (to.get().standing() == IntendedRole.VOTER) {
      return from.flatMap(old -> removeOld(balancerContext, move, shard, old));
    }
    if (!balancerContext.isCaughtUp(shard, to.get())) {
      return Optional.empty();
    }
    return from.isPresent() && balancerContext.isDead(move.from())
        ? balancerContext.removeReplica(shard, from.get(), why)
        : promote(balancerContext, shard, to.get(), why);
  }

  /**
   * A sound replica stays while another voter is silent, whose data may be gone. If that one turns
   * out to be dead, the new replica takes its place instead.
   */
  private static Optional<BalancerStep> removeOld(
      BalancerContext cluster, Move move, ShardDescriptor shard, Placement old) {
    boolean isSound = cluster.isCaughtUp(shard, old) && !shard.isSuspect(old.node());
    Optional<Placement> silent = cluster.silentVoter(shard).filter(_ -> isSound);
    if (silent.isEmpty() || silent.get().equals(old)) {
      return cluster.removeReplica(shard, old, move.course().because());
    }
    String kept = "%s keeps its replica".formatted(cluster.label(old.node()));
    String other = cluster.label(silent.get().node());
    if (cluster.isDead(silent.get().node())) {
      return abort(cluster, move, "%s is dead, so %s".formatted(other, kept));
    }
    // A running move would keep the shard from its repair.
    if (cluster.state().isLeaderless(shard) && DamagePlanner.wantsRepair(cluster, silent.get())) {
      return abort(cluster, move, "the replica on %s is damaged, so %s".formatted(other, kept));
    }
    cluster.addBlocked("%s while %s is silent".formatted(kept, other), shard);
    return Optional.empty();
  }

  private static Optional<BalancerStep> removeReplaced(
      BalancerContext balancerContext, ShardDescriptor shard, Placement old, String why) {
    if (old.standing() == IntendedRole.LEAVING) {
      return Optional.empty(); // a leaderless one, which is let go first
    }
    if (!balancerContext.takesRepair(old.node())) {
      balancerContext.addBlocked(
          "%s has to answer before its replica is replaced"
              .formatted(balancerContext.label(old.node())),
          shard);
      return Optional.empty();
    }
    return balancerContext.removeReplica(shard, old, why);
  }

  private static Optional<BalancerStep> promote(
      BalancerContext balancerContext, ShardDescriptor shard, Placement learner, String why) {
    List<Placement> voters = new ArrayList<>(shard.voters());
    voters.add(learner);
    if (!balancerContext.wouldHaveCaughtUpMajority(shard, voters)) {
      balancerContext.addBlocked("a majority with one more voter isn't caught up", shard);
      return Optional.empty();
    }
    return balancerContext.commit(
        new Promote(shard.id(), shard.epoch(), learner.replica(), balancerContext.now()), why);
  }

  /** The reason why a move has no point any more, if so. */
  private static Optional<String> reasonToAbort(
      BalancerContext balancerContext, Move move, ShardDescriptor shard) {
    boolean votes = move.votesIn(shard);
    if (balancerContext.isDead(move.to())) {
      return Optional.of(balancerContext.label(move.to()) + " is dead");
    }
    if (move.inPlace() && shard.place(move.replaces()).isEmpty()) {
      return Optional.of("the replica was removed"); // by a step that was planned before the move
    }
    if (!votes
        && balancerContext.isDraining(move.to())
        && !balancerContext.state().isRepairOnItsNode(move)) {
      return Optional.of(balancerContext.label(move.to()) + " is to be emptied");
    }
    boolean copies = move.isReplacement() ? !votes : !move.isPastCommit();
    if (copies && balancerContext.isDiskFull(move.to())) {
      return Optional.of(FILLED);
    }
    if (balancerContext.state().isLeaderless(shard)
        && move.arrivingIn(shard)
            .filter(place -> !votes && DamagePlanner.wantsRepair(balancerContext, place))
            .isPresent()) {
      return Optional.of("the new replica is damaged");
    }
    if (move.isReplacement()) {
      // Also after a removal that was taken back: a running move keeps the shard from its repair.
      return shard
          .place(move.replaces())
          .flatMap(
              old ->
                  balancerContext.state().isLeaderless(shard)
                      ? withoutLeaderlessMajority(balancerContext, shard)
                      : Replacement.obstacle(balancerContext.state(), shard, old));
    }
    return move.isPastCommit() ? Optional.empty() : withoutCause(balancerContext, move, shard);
  }

  private static Optional<String> withoutLeaderlessMajority(
      BalancerContext cluster, ShardDescriptor shard) {
    return shard.votingNodes().stream()
        .filter(cluster::isDead)
        .findFirst()
        .map(node -> cluster.label(node) + " is dead");
  }

  /**
   * Sizes are estimates. After a move has filled a disk, the next one would do so again at once.
   */
  static Optional<String> filledLately(BalancerContext balancerContext, long node) {
    return balancerContext.state().finished().stream()
        .filter(
            ended ->
                ended.why().equals(FILLED)
                    && ended.operation() instanceof Move move
                    && move.to() == node)
        .filter(
            ended ->
                balancerContext.since(ended.endedAtMillis())
                    < balancerContext.limits().deadAfterMillis())
        .findFirst()
        .map(
            _ ->
                "the disk of %s got full during the last move"
                    .formatted(balancerContext.label(node)));
  }

  private static Optional<String> withoutCause(
      BalancerContext balancerContext, Move move, ShardDescriptor shard) {
    if (move.from() == Operation.NOWHERE
        && shard.voters().size() >= balancerContext.replicationFactor(shard)) {
      return Optional.of("the shard has enough replicas");
    }
    boolean fromIsFine = balancerContext.isUsable(move.from());
    return switch (move.course().cause()) {
      case REPAIR, DRAIN ->
          fromIsFine
              ? Optional.of(balancerContext.label(move.from()) + " can keep its replica")
              : Optional.empty();
      case ALIGN ->
          balancerContext.state().reshardOf(shard.keyspace()).isEmpty()
              ? Optional.of("no shards are to be merged any more")
              : Optional.empty();
      case ASKED, RESHARD, BALANCE -> Optional.empty();
    };
  }

  private static Optional<BalancerStep> abort(
      BalancerContext balancerContext, Move move, String why) {
    return balancerContext.commit(
        new Abort(move.id(), why, balancerContext.seen().receipt(move.id()), balancerContext.now()),
        why);
  }
}
