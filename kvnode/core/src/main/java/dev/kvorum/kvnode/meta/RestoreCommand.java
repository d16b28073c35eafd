package dev.kvorum.kvnode.meta;

/** Commands by which a backup becomes a keyspace, and by which a keyspace replaces another. */
public sealed interface RestoreCommand extends MetaCommand.StateChange {

  /** The highest version of a backup in a replay below {@link ReplayLevels#DATED_VERSIONS}. */
  long VERSION_MAX = 1L << 53;

  /**
   * Makes a keyspace whose shards take the rows of a backup, and serve no client. A restore never
   * writes to any other keyspace (safety rule B6).
   *
   * @param highestVersion of the backup; later writes get higher ones (safety rule B7)
   * @param replaces whether it is to take the name from the keyspace that has it
   */
  record Begin(KeyspaceCommand.Create keyspace, long highestVersion, boolean replaces)
      implements RestoreCommand {

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      long versionMax =
          before.level() < ReplayLevels.DATED_VERSIONS
              ? VERSION_MAX
              : NextIds.restoredVersionMax(keyspace.atMillis());
      boolean isPossible =
          highestVersion <= versionMax
              && keyspace.fitsInto(before)
              && (replaces
                  ? before.keyspaceMadeAt(keyspace.name(), keyspace.atMillis()).isEmpty()
                  : before.isFree(keyspace.name()));
      NextIds next = before.next().above(highestVersion, keyspace.atMillis(), before.level());
      return isPossible ? keyspace.create(before.with(next), this::loading) : before;
    }

    private Keyspace loading(Keyspace made) {
      return made.with(made.settings().asLoading())
          .named(replaces ? made.nameWhileReplacing() : made.name());
    }
  }

  /** Deletes a keyspace that is still being restored, and never one that has been opened. */
  record Cancel(long keyspace, long atMillis) implements RestoreCommand {

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(Keyspace::takesRows)
          .map(found -> KeyspaceStep.remove(before, found, atMillis))
          .orElse(before);
    }
  }

  /** Opens a restored keyspace that has its name. */
  record Open(long keyspace, long atMillis) implements RestoreCommand {

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(found -> found.settings().loading() && found.hasPlainName())
          .filter(found -> !before.isFounding(found.name()))
          .map(found -> KeyspaceCommand.open(before, found, atMillis))
          .orElse(before);
    }
  }

  /**
   * Lets a restored or dropped keyspace take its name from another one. That one is closed now, and
   * {@link KeyspaceStep.TakeName} follows.
   *
   * @param keepHours how long the data of the other one is kept
   */
  record Replace(long keyspace, long keepHours, long atMillis) implements RestoreCommand {

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      if (KeyspaceValidation.replace(before, keyspace).isPresent()) {
        return before;
      }
      Keyspace successor = before.keyspace(keyspace).orElseThrow();
      if (successor.isLeaderless() && before.level() < ReplayLevels.LEADERLESS_SWAPS) {
        return before;
      }
      ClusterState after =
          before
              .with(successor.awaitingName(true))
              .with(before.restores().withGuard(keyspace, guard -> guard.swapping(atMillis)));
      return before
          .keyspace(successor.plainName())
          .filter(holder -> !holder.settings().closed())
          .map(holder -> KeyspaceCommand.close(after, holder, keepHours, atMillis))
          .orElseGet(() -> LossCommand.replaceFenced(after, successor.plainName(), atMillis));
    }
  }
}
