package dev.kvorum.kvnode.control;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.NextIds;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.RestoreCommand;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The requests by which a backup becomes a keyspace, and by which a keyspace replaces another. */
public final class RestoreRequests {

  private final ClusterControl control;

  RestoreRequests(ClusterControl control) {
    this.control = control;
  }

  /**
   * The backup that is restored.
   *
   * @param replaces whether it is to take the name from the keyspace that has it
   */
  public record Source(long atMillis, long highestVersion, boolean replaces) {}

  /** Makes a keyspace that takes the rows of a backup. */
  public KeyspaceRequests.Made begin(String name, KeyspaceRequests.Plan plan, Source backup) {
    return control
        .keyspaces()
        .create(
            name,
            plan,
            state ->
                clockBehind(backup)
                    .or(() -> impossibleVersion(backup))
                    .or(
                        () ->
                            backup.replaces()
                                ? KeyspaceValidation.leaderlessHolder(state, name)
                                : KeyspaceValidation.nameTaken(state, name)),
            create -> new RestoreCommand.Begin(create, backup.highestVersion(), backup.replaces()));
  }

  /** Versions and TTLs of the restored keyspace follow this clock (safety rules B7 and B8). */
  private Optional<RequestRefusal> clockBehind(Source backup) {
    long now = control.nowMillis();
    return now < backup.atMillis()
        ? refuseAsConflict(
            "the backup is of %s, and the clock of this node says %s: correct the clock"
                .formatted(Instant.ofEpochMilli(backup.atMillis()), Instant.ofEpochMilli(now)))
        : Optional.empty();
  }

  /** All later keyspaces begin above this version, and their backups must stay restorable. */
  private Optional<RequestRefusal> impossibleVersion(Source backup) {
    return NextIds.isPossibleVersion(backup.highestVersion(), control.nowMillis())
        ? Optional.empty()
        : refuseAsConflict(
            "the backup's highest version, %d, is too high for the current time"
                .formatted(backup.highestVersion()));
  }

  /** Deletes a keyspace that is still being restored. */
  public AdminRequestOutcome cancel(long keyspace) {
    return control.submit(
        new ClusterControl.AdminRequest(
            state -> KeyspaceValidation.restoring(state, keyspace),
            _ -> new RestoreCommand.Cancel(keyspace, control.nowMillis()),
            (_, now) ->
                now.keyspace(keyspace).isEmpty()
                    ? Optional.of(new AdminRequestOutcome.Done(now))
                    : Optional.empty()));
  }

  /** Opens a keyspace that has all its rows, and waits for a moment until it serves. */
  public AdminRequestOutcome finish(Keyspace keyspace) {
    if (keyspace.settings().isOpen() || keyspace.awaitsName()) {
      return control.keyspaces().configured(keyspace.id()); // the request is a repeat
    }
    if (!keyspace.settings().loading()) {
      return new AdminRequestOutcome.Refused(RequestRefusal.conflict("it is dropped"));
    }
    return keyspace.hasPlainName()
        ? open(
            keyspace.id(),
            _ -> Optional.empty(),
            new RestoreCommand.Open(keyspace.id(), control.nowMillis()))
        : replace(keyspace.id());
  }

  /**
   * Lets a restored or dropped keyspace take its name from the one that has it, and waits for a
   * moment until it serves.
   */
  public AdminRequestOutcome replace(long keyspace) {
    return open(
        keyspace,
        state ->
            KeyspaceValidation.replace(state, keyspace)
                .or(() -> shardWithoutLeader(state, keyspace)),
        new RestoreCommand.Replace(keyspace, KeyspaceRequests.KEPT.toHours(), control.nowMillis()));
  }

  private AdminRequestOutcome open(
      long keyspace,
      Function<ClusterState, Optional<RequestRefusal>> refusal,
      RestoreCommand command) {
    AdminRequestOutcome outcome =
        control.submit(
            new ClusterControl.AdminRequest(
                refusal,
                _ -> command,
                (_, now) ->
                    KeyspaceRequests.done(
                        now, keyspace, found -> found.settings().isOpen() || found.awaitsName())));
    return outcome instanceof AdminRequestOutcome.Done
        ? control.keyspaces().configured(keyspace)
        : outcome;
  }

  /**
   * A shard without a leader can be neither closed nor opened. The other shards would be closed,
   * and then no keyspace would serve the name.
   */
  private Optional<RequestRefusal> shardWithoutLeader(ClusterState state, long id) {
    Keyspace successor = state.keyspace(id).orElseThrow();
    Set<Long> led = control.clusterView().map(seen -> seen.shards().keySet()).orElse(Set.of());
    return Stream.of(successor.plainName(), successor.name())
        .flatMap(name -> state.shardsOf(name).stream())
        .filter(shard -> !led.contains(shard.id()))
        .findFirst()
        .map(
            shard ->
                new RequestRefusal(
                    RequestRefusal.Kind.UNAVAILABLE,
                    "nothing was replaced, as no leader of shard %d of keyspace %s is known: try again, or start its nodes"
                        .formatted(shard.id(), shard.keyspace())));
  }
}
