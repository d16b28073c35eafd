package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;

/**
 * One step of a shard's membership, or the plan of several. The {@code Balancer} decides which step
 * is wise; the rules here hold for every proposer.
 */
public sealed interface MemberCommand extends MetaCommand.StateChange {

  long shard();

  long epoch();

  /**
   * The time by the proposer's clock.
   *
   * @see OperationTimeline.Entered#atMillis
   */
  long atMillis();

  /** The state after the shard was changed, if it still is in the epoch and free. */
  @Override
  default ClusterState applyUnversioned(ClusterState before) {
    return before
        .readyForStep(shard(), epoch())
        .flatMap(found -> step(before, found))
        .orElse(before);
  }

  /** The state after the step; empty where it can't be made. */
  Optional<ClusterState> step(ClusterState before, ShardDescriptor found);

  /** The state after the step, with the new phase in the shard's move. */
  default ClusterState withMovePhase(OperationPhase phase, ClusterState after) {
    return after
        .moveOf(shard())
        .map(move -> after.with(move.entered(phase, atMillis())))
        .orElse(after);
  }

  /**
   * Begins to move a replica.
   *
   * @param from the node that it leaves, or {@link Operation#NOWHERE} for one more replica
   */
  record BeginMove(
      long shard,
      long epoch,
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long from,
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long to,
      OperationCause cause,
      String because,
      long atMillis)
      implements MemberCommand {
    @Override
    public Optional<ClusterState> step(ClusterState before, ShardDescriptor found) {
      boolean possible =
          found.hasOnlyVoters()
              && !found.isMeta()
              && before.moveOf(shard).isEmpty()
              && (from == Operation.NOWHERE || found.memberOn(from).isPresent())
              && found.placeOn(to).isEmpty()
              && before.takesReplicas(to);
      OperationTimeline operationTimeline =
          OperationTimeline.of(cause, because, OperationPhase.PLANNED, atMillis);
      return possible
          ? Optional.of(
              before
                  .with(
                      new Move(
                          before.next().operation(), operationTimeline, shard, from, to, 0, false))
                  .with(before.next().afterOperation()))
          : Optional.empty();
    }
  }

  /** Begins to rebuild a replica in place, from the shard's leader. */
  record BeginReplace(long shard, long epoch, long replica, String because, long atMillis)
      implements MemberCommand {
    @Override
    public Optional<ClusterState> step(ClusterState before, ShardDescriptor found) {
      return found
          .place(replica)
          .filter(_ -> found.hasOnlyVoters() && !found.isMeta() && before.moveOf(shard).isEmpty())
          .filter(old -> Replacement.obstacle(before, found, old).isEmpty())
          .map(old -> before.with(move(before, old)).with(before.next().afterOperation()));
    }

    private Move move(ClusterState before, Placement old) {
      boolean inPlace = before.level() >= ReplayLevels.REPLACEMENTS_IN_PLACE;
      OperationPhase phase = inPlace ? OperationPhase.COPYING : OperationPhase.PLANNED;
      return new Move(
          before.next().operation(),
          OperationTimeline.of(OperationCause.ASKED, because, phase, atMillis),
          shard,
          Operation.NOWHERE,
          old.node(),
          replica,
          inPlace);
    }
  }

  /** Begins to replace a damaged replica of a leaderless shard by a new one on its node. */
  record BeginRepair(long shard, long epoch, long replica, String because, long atMillis)
      implements MemberCommand {
    @Override
    public Optional<ClusterState> step(ClusterState before, ShardDescriptor found) {
      var course =
          OperationTimeline.of(OperationCause.REPAIR, because, OperationPhase.PLANNED, atMillis);
      return found
          .place(replica)
          .filter(
              _ ->
                  before.isLeaderless(found)
                      && found.hasOnlyVoters()
                      && before.moveOf(shard).isEmpty())
          .map(
              old ->
                  new Move(
                      before.next().operation(),
                      course,
                      shard,
                      Operation.NOWHERE,
                      old.node(),
                      replica,
                      false))
          .map(move -> before.with(move).with(before.next().afterOperation()));
    }
  }

  /** A node gets a replica that learns the shard's log. */
  record AddLearner(
      long shard,
      long epoch,
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node,
      long atMillis)
      implements MemberCommand {
    @Override
    public Optional<ClusterState> step(ClusterState before, ShardDescriptor found) {
      boolean isRepair =
          before
              .moveOf(shard)
              .filter(move -> move.to() == node)
              .filter(before::isRepairOnItsNode)
              .isPresent();
      if (found.placeOn(node).isPresent() || !(before.takesReplicas(node) || isRepair)) {
        return Optional.empty();
      }
      var place = new Placement(before.next().replica(), node, IntendedRole.LEARNER);
      return Optional.of(
          withMovePhase(
              OperationPhase.COPYING,
              before
                  .with(
                      found.withNextStep(new ShardChange.Learn(place.replica())).withAnother(place))
                  .with(before.next().afterReplicas(1))));
    }
  }

  /** A learner becomes a voter; the leader checks that it has caught up. */
  record Promote(long shard, long epoch, long replica, long atMillis) implements MemberCommand {
    @Override
    public Optional<ClusterState> step(ClusterState before, ShardDescriptor found) {
      return found
          .place(replica)
          .filter(place -> place.standing() == IntendedRole.LEARNER)
          .map(
              place ->
                  withMovePhase(
                      OperationPhase.PROMOTING,
                      before.with(
                          found
                              .withNextStep(new ShardChange.Promote(replica))
                              .withStanding(replica, IntendedRole.VOTER))));
    }
  }

  /** Removes a learner, or a voter that is not the only one. */
  record Leave(long shard, long epoch, long replica, long atMillis) implements MemberCommand {
    @Override
    public Optional<ClusterState> step(ClusterState before, ShardDescriptor found) {
      boolean last = found.voters().stream().allMatch(voter -> voter.replica() == replica);
      return found
          .place(replica)
          .filter(place -> !last && place.standing() != IntendedRole.LEAVING)
          .map(
              place ->
                  withMovePhase(
                      OperationPhase.LEAVING,
                      before.with(
                          found
                              .withNextStep(new ShardChange.Leave(replica, place.standing()))
                              .withStanding(replica, IntendedRole.LEAVING))));
    }
  }

  /**
   * Lets go of a replica that has left a leaderless shard. Until then it stays on the map, as it
   * may have writes that no other replica has (rule L8).
   */
  record Release(long shard, long epoch, long replica, long atMillis) implements MemberCommand {
    @Override
    public Optional<ClusterState> step(ClusterState before, ShardDescriptor found) {
      return found
          .place(replica)
          .filter(place -> place.standing() == IntendedRole.LEAVING)
          .map(_ -> before.with(found.withNextStep(new ShardChange.Configure()).without(replica)));
    }
  }

  /**
   * Begins an epoch of a leaderless shard with other bounds for its deletions.
   *
   * @param deletions never lower than before
   */
  record SettleDeletions(long shard, long epoch, DeletionBounds deletions, long atMillis)
      implements MemberCommand {
    @Override
    public Optional<ClusterState> step(ClusterState before, ShardDescriptor found) {
      boolean isPossible =
          before.isLeaderless(found)
              && deletions.closed() >= found.deletions().closed()
              && deletions.forgotten() >= found.deletions().forgotten()
              && deletions.forgotten() <= found.deletions().closed();
      return isPossible
          ? Optional.of(
              before.with(found.withNextStep(new ShardChange.Configure()).with(deletions)))
          : Optional.empty();
    }
  }

  /**
   * Takes back the promotion of a replica or the removal of a voter, since a node has died on which
   * it depends: the leader would wait with it for ever, and the shard with it. It doesn't matter
   * whether the leader has carried it out already: either membership differs by one voter at most
   * from the one that this asks for. A voter that has left by then can't come back, and its
   * promotion is taken back in turn.
   */
  record Retract(long shard, long epoch, long atMillis) implements MemberCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .shard(shard)
          .filter(found -> found.epoch() == epoch)
          .flatMap(found -> step(before, found))
          .orElse(before);
    }

    @Override
    public Optional<ClusterState> step(ClusterState before, ShardDescriptor found) {
      return switch (found.change()) {
        case ShardChange.Promote(long replica) ->
            Optional.of(
                before.with(
                    found
                        .withReplacedStep(new ShardChange.Leave(replica, IntendedRole.LEARNER))
                        .withStanding(replica, IntendedRole.LEAVING)));
        case ShardChange.Leave(long replica, IntendedRole was) when was == IntendedRole.VOTER ->
            Optional.of(
                before.with(
                    found
                        .withReplacedStep(new ShardChange.Promote(replica))
                        .withStanding(replica, IntendedRole.VOTER)));
        case ShardChange.None _,
            ShardChange.Learn _,
            ShardChange.Leave _,
            ShardChange.Split _,
            ShardChange.Freeze _,
            ShardChange.Unfreeze _,
            ShardChange.Absorb _,
            ShardChange.Configure _ ->
            Optional.empty();
      };
    }
  }
}
