package dev.kvorum.kvnode.meta;

import java.util.Optional;

/**
 * Commands of a restore under {@link RestoreConditions}. Its keyspace is opened, replaces another
 * or is deleted by the {@link RestoreCommand}s, like any other.
 */
public sealed interface RestoreGuardCommand extends MetaCommand.StateChange {

  /**
   * As {@link RestoreCommand.Begin}. The keyspace has its name at once if that is free, so that no
   * client writes to it first.
   */
  record Begin(KeyspaceCommand.Create keyspace, long highestVersion, RestoreConditions conditions)
      implements RestoreGuardCommand {

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      if (conditions.refusalToBegin(before, keyspace.name()).isPresent()) {
        return before;
      }
      ClusterState after =
          new RestoreCommand.Begin(keyspace, highestVersion, !before.isFree(keyspace.name()))
              .applyUnversioned(before);
      return after
          .keyspace(before.next().keyspaces() + 1)
          .map(created -> after.with(after.restores().begun(created, conditions)))
          .orElse(before);
    }

    /** The state with the room that is left when the restore has ended, to check the next one. */
    public ClusterState preview(ClusterState before) {
      ClusterState after = applyUnversioned(before);
      return before
          .keyspace(keyspace.name())
          .filter(_ -> conditions.fills())
          .map(unwritten -> KeyspaceStep.remove(after, unwritten, keyspace.atMillis()))
          .orElse(after);
    }
  }

  /**
   * The keyspace whose name this one awaits is closed, and was never written (safety rule B12).
   * {@link KeyspaceStep.TakeName} follows. The old one has nothing to keep.
   */
  record Confirm(long keyspace) implements RestoreGuardCommand {

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return holderToCheck(before, keyspace)
          .filter(holder -> KeyspaceStep.FreeName.isPossible(before, holder))
          .map(
              holder ->
                  before
                      .with(holder.keptFor(0))
                      .with(before.restores().withGuard(keyspace, RestoreGuard::asConfirmed)))
          .orElse(before);
    }
  }

  /** Opens the keyspace whose name this one awaits again, as it was written, or may have been. */
  record Reopen(long keyspace, String why, long atMillis) implements RestoreGuardCommand {

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      ClusterState cancelled =
          before.with(before.restores().withGuard(keyspace, guard -> guard.cancelled(why)));
      return holderToCheck(before, keyspace)
          .map(holder -> new KeyspaceCommand.Undrop(holder.id(), atMillis))
          .map(undrop -> undrop.applyUnversioned(cancelled))
          .orElse(before);
    }
  }

  /**
   * The keyspace that a restored one is to fill, from the start of the swap to its confirmation.
   */
  static Optional<Keyspace> holderToCheck(ClusterState state, long successor) {
    return state
        .restores()
        .guard(successor)
        .filter(RestoreGuard::awaitsConfirmation)
        .flatMap(_ -> state.keyspace(successor))
        .filter(Keyspace::awaitsName)
        .flatMap(awaiting -> state.keyspace(awaiting.plainName()));
  }
}
