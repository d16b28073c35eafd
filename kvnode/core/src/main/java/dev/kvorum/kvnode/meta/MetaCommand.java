package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.kvorum.kvnode.log.FeatureLevel;
import java.util.Optional;

/**
 * A change of the cluster's state. Each command names what it builds on (an epoch, a phase, a boot
 * counter), and changes nothing once that has passed. So a proposer may propose again if it gets no
 * answer, and one that was deposed comes too late (safety rule 16).
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "command")
@JsonSubTypes({
  @JsonSubTypes.Type(value = MetaCommand.Form.class, name = "form"),
  @JsonSubTypes.Type(value = NodeCommand.NodeBooted.class, name = "node-booted"),
  @JsonSubTypes.Type(value = NodeCommand.NodeJoined.class, name = "node-joined"),
  @JsonSubTypes.Type(value = NodeCommand.NodeDrained.class, name = "node-drained"),
  @JsonSubTypes.Type(value = NodeCommand.NodeUndrained.class, name = "node-undrained"),
  @JsonSubTypes.Type(value = NodeCommand.NodeDied.class, name = "node-died"),
  @JsonSubTypes.Type(value = NodeCommand.NodeRevived.class, name = "node-revived"),
  @JsonSubTypes.Type(value = NodeCommand.NodeRemoved.class, name = "node-removed"),
  @JsonSubTypes.Type(value = NodeCommand.NodeLost.class, name = "node-lost"),
  @JsonSubTypes.Type(value = NodeCommand.NodeGivenUp.class, name = "node-given-up"),
  @JsonSubTypes.Type(value = NodeCommand.NodeNamed.class, name = "node-named"),
  @JsonSubTypes.Type(value = MemberCommand.BeginMove.class, name = "begin-move"),
  @JsonSubTypes.Type(value = MemberCommand.BeginReplace.class, name = "begin-replace"),
  @JsonSubTypes.Type(value = MemberCommand.BeginRepair.class, name = "begin-repair"),
  @JsonSubTypes.Type(value = MemberCommand.AddLearner.class, name = "add-learner"),
  @JsonSubTypes.Type(value = MemberCommand.Promote.class, name = "promote"),
  @JsonSubTypes.Type(value = MemberCommand.Leave.class, name = "leave"),
  @JsonSubTypes.Type(value = MemberCommand.Retract.class, name = "retract"),
  @JsonSubTypes.Type(value = MemberCommand.Release.class, name = "release-replica"),
  @JsonSubTypes.Type(value = MemberCommand.SettleDeletions.class, name = "settle-deletions"),
  @JsonSubTypes.Type(value = RangeCommand.BeginSplit.class, name = "begin-split"),
  @JsonSubTypes.Type(value = RangeCommand.BeginMerge.class, name = "begin-merge"),
  @JsonSubTypes.Type(value = RangeCommand.Absorb.class, name = "absorb"),
  @JsonSubTypes.Type(value = RangeCommand.Unfreeze.class, name = "unfreeze"),
  @JsonSubTypes.Type(value = RangeCommand.Retire.class, name = "retire"),
  @JsonSubTypes.Type(value = StepCompleted.class, name = "reached"),
  @JsonSubTypes.Type(value = OperationCommand.WantShards.class, name = "want-shards"),
  @JsonSubTypes.Type(value = OperationCommand.Abort.class, name = "abort"),
  @JsonSubTypes.Type(value = OperationCommand.Finish.class, name = "finish"),
  @JsonSubTypes.Type(value = OperationCommand.Rebuilt.class, name = "replica-rebuilt"),
  @JsonSubTypes.Type(value = StopPermitCommand.GrantPermit.class, name = "grant-permit"),
  @JsonSubTypes.Type(value = StopPermitCommand.EndPermit.class, name = "end-permit"),
  @JsonSubTypes.Type(value = RaiseLevel.class, name = "raise-level"),
  @JsonSubTypes.Type(value = SetLeaderZones.class, name = "set-leader-zones"),
  @JsonSubTypes.Type(value = SetTopology.class, name = "set-topology"),
  @JsonSubTypes.Type(value = KeyspaceCommand.Create.class, name = "create-keyspace"),
  @JsonSubTypes.Type(value = KeyspaceCommand.SetDefaultTtl.class, name = "set-default-ttl"),
  @JsonSubTypes.Type(value = KeyspaceCommand.SetHistory.class, name = "set-history"),
  @JsonSubTypes.Type(value = KeyspaceCommand.SetHistoryKeeps.class, name = "set-history-keeps"),
  @JsonSubTypes.Type(value = KeyspaceCommand.SetQuota.class, name = "set-quota"),
  @JsonSubTypes.Type(value = KeyspaceCommand.SetLogWrites.class, name = "set-log-writes"),
  @JsonSubTypes.Type(
      value = KeyspaceCommand.SetReplicationFactor.class,
      name = "set-replication-factor"),
  @JsonSubTypes.Type(value = KeyspaceCommand.SetReadOnly.class, name = "set-read-only"),
  @JsonSubTypes.Type(value = KeyspaceCommand.Drop.class, name = "drop-keyspace"),
  @JsonSubTypes.Type(value = KeyspaceCommand.Undrop.class, name = "undrop-keyspace"),
  @JsonSubTypes.Type(value = KeyspaceStep.Configure.class, name = "configure-shards"),
  @JsonSubTypes.Type(value = KeyspaceStep.FoundAgain.class, name = "found-shard-again"),
  @JsonSubTypes.Type(value = KeyspaceStep.FreeName.class, name = "free-keyspace-name"),
  @JsonSubTypes.Type(value = KeyspaceStep.Age.class, name = "age-keyspace"),
  @JsonSubTypes.Type(value = KeyspaceStep.Purge.class, name = "purge-keyspace"),
  @JsonSubTypes.Type(value = KeyspaceStep.MarkFull.class, name = "mark-keyspace-full"),
  @JsonSubTypes.Type(value = KeyspaceStep.TakeName.class, name = "take-keyspace-name"),
  @JsonSubTypes.Type(value = LossCommand.Fence.class, name = "fence-lost-shards"),
  @JsonSubTypes.Type(value = ChooseSurvivors.class, name = "choose-survivors"),
  @JsonSubTypes.Type(value = LossCommand.Replace.class, name = "replace-lost-shards"),
  @JsonSubTypes.Type(value = LossCommand.Found.class, name = "found-successor"),
  @JsonSubTypes.Type(value = RestoreCommand.Begin.class, name = "begin-restore"),
  @JsonSubTypes.Type(value = RestoreCommand.Cancel.class, name = "cancel-restore"),
  @JsonSubTypes.Type(value = RestoreCommand.Open.class, name = "open-restored-keyspace"),
  @JsonSubTypes.Type(value = RestoreCommand.Replace.class, name = "replace-keyspace"),
  @JsonSubTypes.Type(value = RestoreGuardCommand.Begin.class, name = "begin-guarded-restore"),
  @JsonSubTypes.Type(value = RestoreGuardCommand.Confirm.class, name = "confirm-unwritten"),
  @JsonSubTypes.Type(value = RestoreGuardCommand.Reopen.class, name = "reopen-keyspace"),
  @JsonSubTypes.Type(value = RestoreLeaseCommand.Begin.class, name = "begin-leased-restore"),
  @JsonSubTypes.Type(value = RestoreLeaseCommand.Renew.class, name = "renew-restore"),
  @JsonSubTypes.Type(value = RestoreLeaseCommand.Abandon.class, name = "abandon-restore"),
  @JsonSubTypes.Type(value = RestoreRecordCommand.Start.class, name = "start-restore-run"),
  @JsonSubTypes.Type(value = RestoreRecordCommand.Progress.class, name = "restore-progressed"),
  @JsonSubTypes.Type(value = RestoreRecordCommand.Fail.class, name = "restore-failed"),
  @JsonSubTypes.Type(value = StandbyCommand.Begin.class, name = "begin-standby"),
  @JsonSubTypes.Type(value = StandbyCommand.AskSwitch.class, name = "ask-for-switch"),
  @JsonSubTypes.Type(value = StandbyCommand.EndRounds.class, name = "end-rounds"),
  @JsonSubTypes.Type(value = StandbyCommand.Promote.class, name = "promote-standby"),
  @JsonSubTypes.Type(value = StandbyCommand.Delete.class, name = "delete-standby"),
  @JsonSubTypes.Type(value = CopierCommand.OpenRound.class, name = "open-round"),
  @JsonSubTypes.Type(value = CopierCommand.CommitRound.class, name = "commit-round"),
  @JsonSubTypes.Type(value = CopierCommand.Report.class, name = "report-standby-problem"),
  @JsonSubTypes.Type(value = CopierCommand.FailSwitch.class, name = "fail-switch"),
  @JsonSubTypes.Type(value = CopierCommand.Pause.class, name = "pause-keyspace"),
  @JsonSubTypes.Type(value = CopierCommand.Resume.class, name = "resume-keyspace"),
  @JsonSubTypes.Type(value = CopierCommand.Retire.class, name = "retire-keyspace"),
  @JsonSubTypes.Type(value = UserCommand.PutUser.class, name = "put-user"),
  @JsonSubTypes.Type(value = UserCommand.SetLimits.class, name = "set-limits"),
  @JsonSubTypes.Type(value = UserCommand.RemoveUser.class, name = "remove-user"),
  @JsonSubTypes.Type(value = UserCommand.AddToken.class, name = "add-token"),
  @JsonSubTypes.Type(value = UserCommand.RevokeToken.class, name = "revoke-token"),
  @JsonSubTypes.Type(value = ComparisonCommand.Requested.class, name = "comparison-requested"),
  @JsonSubTypes.Type(value = ComparisonCommand.Compared.class, name = "shard-compared"),
  @JsonSubTypes.Type(value = ComparisonCommand.Failed.class, name = "comparison-failed")
})
public sealed interface MetaCommand {

  /**
   * The state after this command; the same where it changes nothing. Empty stands for a cluster
   * that is not formed yet.
   */
  Optional<ClusterState> applyTo(Optional<ClusterState> before);

  /**
   * The lowest feature level at which it may be proposed. The few commands that a cluster needs to
   * reach the floor have {@link FeatureLevel#FIRST}.
   */
  default int featureLevel() {
    return FeatureLevel.OLDEST;
  }

  /**
   * The first command of every meta log: the state that all nodes began with, for nodes that join
   * later.
   */
  record Form(ClusterState first) implements MetaCommand {

    @Override
    public int featureLevel() {
      return FeatureLevel.FIRST;
    }

    @Override
    public Optional<ClusterState> applyTo(Optional<ClusterState> before) {
      return before.isPresent() ? before : Optional.of(first);
    }
  }

  /** A change of a cluster that was formed already. */
  sealed interface StateChange extends MetaCommand
      permits NodeCommand,
          MemberCommand,
          RangeCommand,
          StepCompleted,
          OperationCommand,
          StopPermitCommand,
          RaiseLevel,
          SetLeaderZones,
          SetTopology,
          KeyspaceCommand,
          KeyspaceStep,
          LossCommand,
          ChooseSurvivors,
          RestoreCommand,
          RestoreGuardCommand,
          RestoreLeaseCommand,
          RestoreRecordCommand,
          StandbyCommand,
          CopierCommand,
          UserCommand,
          ComparisonCommand {

    /** The state after this command but for its version; an equal one where it changes nothing. */
    ClusterState applyUnversioned(ClusterState before);

    @Override
    default Optional<ClusterState> applyTo(Optional<ClusterState> before) {
      return before.map(this::next);
    }

    /** The state after this command, with the next version unless nothing has changed. */
    default ClusterState next(ClusterState before) {
      ClusterState after = applyUnversioned(before);
      return after.equals(before) ? before : after.withVersion(before.version() + 1);
    }
  }
}
