package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Commands by which the runs of a recorded restore start, and report on themselves. */
public sealed interface RestoreRecordCommand extends MetaCommand.StateChange {

  RestoreRun run();

  /** Why it changes nothing in a state, if so. */
  default Optional<RequestRefusal> refusal(ClusterState state) {
    return state.restores().superseded(run());
  }

  /**
   * Starts a run, and deletes the keyspace that an earlier one was loading. The keyspaces that
   * earlier runs have opened stay in the record. A completed restore never starts again.
   *
   * @param cluster one at most: the id that this cluster must have
   * @param keyspaces all that the run is to restore, as pending
   */
  record Start(
      RestoreRun run,
      List<UUID> cluster,
      long backupAtMillis,
      List<RestoreRecord.Part> keyspaces,
      long atMillis)
      implements RestoreRecordCommand {

    public Start {
      cluster = List.copyOf(cluster);
      keyspaces = List.copyOf(keyspaces);
    }

    /** Whether this run has started, or has nothing to do. */
    public boolean isDoneIn(ClusterState state) {
      return state
          .restores()
          .recordOf(run)
          .filter(record -> record.isCompleted() || record.run().equals(run))
          .isPresent();
    }

    @Override
    public Optional<RequestRefusal> refusal(ClusterState state) {
      if (isDoneIn(state)) {
        return Optional.empty();
      }
      Optional<RestoreRecord> earlier = state.restores().recordOf(run);
      int count = parts(earlier).size();
      if (count == 0 || count > KeyspaceLimits.KEYSPACES_MAX) {
        return refuseAsConflict(
            "a restore has 1 to %d keyspaces, not %d"
                .formatted(KeyspaceLimits.KEYSPACES_MAX, count));
      }
      return RestoreConditions.otherCluster(state, cluster)
          .or(
              () ->
                  earlier.isPresent()
                      ? leftOut(earlier.get()).or(() -> swapUnderWay(state))
                      : state.restores().refusalToAdd(backupAtMillis));
    }

    /** Otherwise a run with fewer keyspaces would complete the restore for good. */
    private Optional<RequestRefusal> leftOut(RestoreRecord earlier) {
      return earlier.keyspaces().stream()
          .filter(part -> earlier.hasRestoredAny() && !part.restored())
          .filter(part -> keyspaces.stream().noneMatch(own -> own.name().equals(part.name())))
          .findFirst()
          .map(
              part ->
                  RequestRefusal.precondition(
                      "restore %s has still to restore keyspace %s: repeat it as it began, or give this one another name"
                          .formatted(run.name(), part.name())));
    }

    private Optional<RequestRefusal> swapUnderWay(ClusterState state) {
      return partialKeyspaces(state).stream()
          .filter(Keyspace::awaitsName)
          .findFirst()
          .map(
              swapping ->
                  new RequestRefusal(
                      RequestRefusal.Kind.UNAVAILABLE,
                      "an earlier run is replacing keyspace %s: try again in a moment"
                          .formatted(swapping.plainName())));
    }

    private List<Keyspace> partialKeyspaces(ClusterState state) {
      return state.restores().recordOf(run).stream()
          .flatMap(RestoreRecord::loadingKeyspaces)
          .flatMap(id -> state.keyspace(id).stream())
          .toList();
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      if (isDoneIn(before) || refusal(before).isPresent()) {
        return before;
      }
      ClusterState after = before;
      for (Keyspace partial : partialKeyspaces(before)) {
        after = KeyspaceStep.remove(after, partial, atMillis);
      }
      Optional<RestoreRecord> earlier = before.restores().recordOf(run);
      long started = earlier.map(RestoreRecord::startedAtMillis).orElse(atMillis);
      var record = new RestoreRecord(run, backupAtMillis, started, atMillis, parts(earlier), "");
      return after.with(after.restores().with(record));
    }

    private List<RestoreRecord.Part> parts(Optional<RestoreRecord> earlier) {
      Map<String, RestoreRecord.Part> parts = new LinkedHashMap<>();
      earlier.stream()
          .flatMap(record -> record.keyspaces().stream())
          .filter(Start::stays)
          .forEach(part -> parts.put(part.name(), part));
      keyspaces.forEach(part -> parts.putIfAbsent(part.name(), part));
      return List.copyOf(parts.values());
    }

    /** Safety rule B13. */
    private static boolean stays(RestoreRecord.Part earlier) {
      return earlier.restored();
    }
  }

  /** A run has loaded so many rows of a keyspace. */
  record Progress(RestoreRun run, long keyspace, long rowsLoaded, long atMillis)
      implements RestoreRecordCommand {

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return change(
          before,
          this,
          record ->
              record.with(
                  part -> part.loads(keyspace) && part.rowsLoaded() < rowsLoaded,
                  part -> part.loading(keyspace, rowsLoaded),
                  atMillis));
    }
  }

  /** A run has given up. */
  record Fail(RestoreRun run, String why, long atMillis) implements RestoreRecordCommand {

    public static final int CHARACTERS_MAX = 500;

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return change(before, this, record -> record.failed(why, atMillis));
    }
  }

  private static ClusterState change(
      ClusterState before, RestoreRecordCommand command, UnaryOperator<RestoreRecord> change) {
    return before
        .restores()
        .recordOf(command.run())
        .filter(record -> !record.isCompleted() && command.refusal(before).isEmpty())
        .map(record -> before.with(before.restores().with(change.apply(record))))
        .orElse(before);
  }
}
