package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The commands that make, promote and delete a standby. {@link CopierCommand}s do the rest. */
public sealed interface StandbyCommand extends MetaCommand.StateChange {
  @Override
  default int featureLevel() {
    return FeatureLevel.STANDBYS;
  }

  /**
   * Makes a standby that takes its first copy as a restored keyspace does.
   *
   * @param highestVersion of that copy
   */
  record Begin(
      KeyspaceCommand.Create keyspace, long highestVersion, StandbySource source, long copier)
      implements StandbyCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      if (StandbyValidation.begin(before, keyspace.name()).isPresent()) {
        return before;
      }
      long at = keyspace.atMillis();
      ClusterState after =
          new RestoreLeaseCommand.Begin(
                  new RestoreCommand.Begin(keyspace, highestVersion, true), at)
              .applyUnversioned(before);
      return after
          .keyspace(before.next().keyspaces() + 1)
          .map(made -> after.with(made.with(Standby.begun(source, copier, at))))
          .orElse(before);
    }
  }

  /** Asks the copier for a planned switch, unless there has been another request since. */
  record AskSwitch(long keyspace, long afterNumber, long atMillis) implements StandbyCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return StandbyValidation.askSwitch(before, keyspace, atMillis).isPresent()
          ? before
          : change(
              before,
              keyspace,
              standby ->
                  standby.switchRequest().number() == afterNumber
                      && !standby.switchRequest().isOpen(),
              standby -> standby.with(standby.switchRequest().next()));
    }
  }

  /** The first step of a promotion. It opens a round that no copier can fill or commit. */
  record EndRounds(long keyspace) implements StandbyCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return StandbyValidation.promote(before, keyspace).isPresent()
          ? before
          : change(
              before,
              keyspace,
              standby -> standby.phase() != Standby.Phase.PROMOTING,
              standby ->
                  standby.withNextRound(0, standby.heardAtMillis()).in(Standby.Phase.PROMOTING));
    }
  }

  /**
   * The last step of a promotion, after all shards have settled the last committed round (safety
   * rule F1). It opens the standby under its name, with the source's settings and with versions
   * above the source's (F11).
   *
   * @param how {@code FORCED} or {@code SWITCHED}
   */
  record Promote(long keyspace, Standby.Phase how, long atMillis) implements StandbyCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(found -> found.standby().phase() == Standby.Phase.PROMOTING)
          .map(
              found ->
                  before
                      .with(
                          before
                              .next()
                              .above(found.versionOfSourceAt(atMillis), atMillis, before.level()))
                      .with(
                          found
                              .withSettingsOfSource()
                              .with(found.standby().promoted(how))
                              .awaitingName(true)))
          .filter(
              ready ->
                  KeyspaceStep.TakeName.isPossible(ready, ready.keyspace(keyspace).orElseThrow()))
          .filter(_ -> StandbyValidation.promote(before, keyspace).isEmpty())
          .map(new KeyspaceStep.TakeName(keyspace, atMillis)::applyUnversioned)
          .orElse(before);
    }
  }

  /** Deletes a standby. A keyspace that was retired for it stays so, as the source still serves. */
  record Delete(long keyspace, long atMillis) implements StandbyCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(_ -> StandbyValidation.delete(before, keyspace, atMillis).isEmpty())
          .map(found -> KeyspaceStep.remove(before, found, atMillis))
          .orElse(before);
    }
  }

  /** Changes a standby if it meets a condition. */
  static ClusterState change(
      ClusterState before,
      long keyspace,
      Predicate<Standby> condition,
      UnaryOperator<Standby> change) {
    return before
        .keyspace(keyspace)
        .filter(found -> found.standby().isWaiting() && condition.test(found.standby()))
        .map(found -> before.with(found.with(change.apply(found.standby()))))
        .orElse(before);
  }
}
