package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What must hold for a restored keyspace to get its name. Meta checks it when the restore begins,
 * and again at the swap. Each list has one element at most.
 *
 * @param cluster the id that this cluster must have
 * @param replaces the id of the keyspace that must have the name. Without one, the name must be
 *     free, or that of a keyspace that was never written (safety rule B12)
 * @param run of a recorded restore
 */
public record RestoreConditions(List<UUID> cluster, List<Long> replaces, List<RestoreRun> run) {

  /** For a keyspace that is absent or was never written. */
  public static final RestoreConditions FILL =
      new RestoreConditions(List.of(), List.of(), List.of());

  public RestoreConditions {
    cluster = List.copyOf(cluster);
    replaces = List.copyOf(replaces);
    run = List.copyOf(run);
  }

  public boolean fills() {
    return replaces.isEmpty();
  }

  /** Why no keyspace may be loaded for this name now, if so. */
  public Optional<RequestRefusal> refusalToBegin(ClusterState state, String name) {
    return refusal(state, name)
        .or(
            () ->
                state.keyspaces().stream()
                    .filter(other -> other.plainName().equals(name) && other.settings().loading())
                    .filter(other -> !other.standby().isWaiting())
                    .findFirst()
                    .map(
                        other ->
                            RequestRefusal.conflict(
                                "another restore of keyspace %s is running, or was killed: if it was killed, delete its rows by 'kv keyspaces drop %d --yes'"
                                    .formatted(name, other.id()))));
  }

  Optional<RequestRefusal> refusal(ClusterState state, String name) {
    return otherCluster(state, cluster)
        .or(() -> run.stream().findFirst().flatMap(own -> notDue(state, own, name)))
        .or(() -> replaces.stream().findFirst().flatMap(id -> otherHolder(state, name, id)));
  }

  static Optional<RequestRefusal> otherCluster(ClusterState state, List<UUID> named) {
    return named.stream()
        .filter(id -> !id.equals(state.clusterId()))
        .findFirst()
        .map(
            id ->
                RequestRefusal.precondition(
                    "the restore is for cluster %s, and this is cluster %s"
                        .formatted(id, state.clusterId())));
  }

  private static Optional<RequestRefusal> notDue(ClusterState state, RestoreRun own, String name) {
    return state
        .restores()
        .superseded(own)
        .or(
            () ->
                isDue(state.restores().recordOf(own).orElseThrow(), name)
                    ? Optional.empty()
                    : refuseAsConflict(
                        "restore %s has restored keyspace %s already, or doesn't have it"
                            .formatted(own.name(), name)));
  }

  /** Safety rule B13. */
  private static boolean isDue(RestoreRecord record, String name) {
    return record.part(name).filter(part -> !part.restored()).isPresent();
  }

  private static Optional<RequestRefusal> otherHolder(ClusterState state, String name, long id) {
    Optional<Long> holder = state.keyspace(name).map(Keyspace::id);
    return holder.equals(Optional.of(id))
        ? Optional.empty()
        : Optional.of(
            RequestRefusal.precondition(
                "the restore is to replace keyspace %s with id %d, and %s"
                    .formatted(
                        name,
                        id,
                        holder
                            .map(other -> "its id is " + other)
                            .orElse("there is no such keyspace"))));
  }
}
