package dev.kvorum.kvnode.control;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.NextIds;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.RestoreGuard;
import dev.kvorum.kvnode.meta.RestoreGuardCommand;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.text.TimeText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says why a restore can't begin or swap, by the coordinator's view. That view may be a moment old,
 * so a keyspace that it shows as unwritten is checked again when it is closed (safety rule B12).
 */
public record RestoreCheck(ViewedReports reports, long nowMillis) {

  /** Dozens of like sentences would be unreadable, and too long for a pod's termination message. */
  private static final int REASONS_MAX = 3;

  /** The dates of two clusters may differ so much. The deadlines of copied keys are dates. */
  public static final Duration DATE_DIFFERENCE_MAX = Duration.ofMinutes(1);

  private record Refused(String keyspace, RequestRefusal refusal) {}

  /** Checks keyspaces in the order of their restores, each with the room that the others leave. */
  Optional<RequestRefusal> all(ClusterState before, List<RestoreRequests.Plan> plans) {
    ClusterState state = before;
    List<Refused> refused = new ArrayList<>();
    for (RestoreRequests.Plan plan : plans) {
      ClusterState now = state;
      var creation = new KeyspaceCreation(plan.name(), plan.keyspace(), reports, nowMillis);
      Optional<RequestRefusal> refusal =
          begin(now, plan)
              .or(() -> creation.lackOfRoom(now))
              .or(() -> plan.fills() ? notKnown(now, plan.name()) : Optional.empty());
      refusal.ifPresent(each -> refused.add(new Refused(plan.name(), each)));
      if (refusal.isEmpty()) {
        MetaCommand.StateChange command = plan.command(creation.command(now));
        state =
            command instanceof RestoreGuardCommand.Begin guarded
                ? guarded.preview(now)
                : command.applyUnversioned(now);
      }
    }
    return united(refused);
  }

  /** Of the kind that is the least likely to pass by itself. */
  private static Optional<RequestRefusal> united(List<Refused> refused) {
    return refused.stream()
        .map(each -> each.refusal().kind())
        .min(
            Comparator.comparing(
                    (RequestRefusal.Kind kind) -> kind != RequestRefusal.Kind.PRECONDITION)
                .thenComparing(kind -> kind == RequestRefusal.Kind.UNAVAILABLE))
        .map(kind -> new RequestRefusal(kind, reasons(refused, kind)));
  }

  /** The first reasons, beginning with those of the kind, and the names of the other keyspaces. */
  private static String reasons(List<Refused> refused, RequestRefusal.Kind kind) {
    List<String> given =
        refused.stream()
            .map(Refused::refusal)
            .sorted(Comparator.comparing(each -> each.kind() != kind))
            .map(RequestRefusal::why)
            .distinct()
            .limit(REASONS_MAX)
            .toList();
    List<String> others =
        refused.stream()
            .filter(each -> !given.contains(each.refusal().why()))
            .map(Refused::keyspace)
            .toList();
    return String.join("; ", given)
        + (others.isEmpty()
            ? ""
            : "; %d more can't be restored either: %s"
                .formatted(others.size(), String.join(", ", others)));
  }

  /** All reasons but the lack of room. */
  Optional<RequestRefusal> begin(ClusterState state, RestoreRequests.Plan plan) {
    return wrongDate(plan.backup())
        .or(() -> impossibleVersion(plan.backup()))
        .or(() -> KeyspaceValidation.reserved(state, plan.name()))
        .or(() -> plan.conditions().flatMap(own -> own.refusalToBegin(state, plan.name())))
        .or(
            () ->
                plan.replaces() || plan.conditions().isPresent()
                    ? KeyspaceValidation.otherMode(state, plan.name(), plan.keyspace().mode())
                    : KeyspaceValidation.nameTaken(state, plan.name()))
        .or(() -> plan.fills() ? written(state, plan.name()) : Optional.empty());
  }

  private Optional<RequestRefusal> wrongDate(RestoreRequests.Source source) {
    return source.isLive()
        ? datesDiffer(source.atMillis(), nowMillis).map(RequestRefusal::conflict)
        : clockBehind(source.atMillis(), nowMillis);
  }

  /** Why this cluster can't take keys from another one, given the date of each at one moment. */
  public static Optional<String> datesDiffer(long sourceMillis, long ownMillis) {
    return Math.abs(sourceMillis - ownMillis) > DATE_DIFFERENCE_MAX.toMillis()
        ? Optional.of(
            "the source's date is %s and this cluster's %s, so keys would expire at the wrong time: correct the wrong clocks"
                .formatted(TimeText.date(sourceMillis), TimeText.date(ownMillis)))
        : Optional.empty();
  }

  /**
   * Versions and TTLs of the restored keyspace follow this clock (safety rules B7 and B8). And a
   * forgotten record with a time in the future would rule out all backups until then.
   */
  public static Optional<RequestRefusal> clockBehind(long backupAtMillis, long nowMillis) {
    return nowMillis < backupAtMillis
        ? refuseAsConflict(
            "the backup is of %s, and the clock of this node says %s: correct the clock. If the backup's date is the wrong one, use 'kv backup restore --wrong-date' without --record"
                .formatted(Instant.ofEpochMilli(backupAtMillis), Instant.ofEpochMilli(nowMillis)))
        : Optional.empty();
  }

  /** All later keyspaces begin above this version, and their backups must stay restorable. */
  private Optional<RequestRefusal> impossibleVersion(RestoreRequests.Source backup) {
    long max = NextIds.restoredVersionMax(nowMillis);
    // The first comparison rules out an overflow in the second.
    return backup.highestVersion() <= max && backup.versionReachedBy(nowMillis) <= max
        ? Optional.empty()
        : refuseAsConflict(
            "the backup's highest version, %d, is too high for the current time"
                .formatted(backup.highestVersion()));
  }

  /** The reasons not to close the keyspace that has the name, beside those that meta checks. */
  Optional<RequestRefusal> swap(ClusterState state, Keyspace successor) {
    String name = successor.plainName();
    boolean fills =
        state.restores().guard(successor.id()).filter(RestoreGuard::awaitsConfirmation).isPresent();
    return fills
        ? written(state, name)
            .or(() -> unavailable(state, successor))
            .or(() -> notKnown(state, name))
        : unavailable(state, successor);
  }

  private Optional<RequestRefusal> written(ClusterState state, String name) {
    return state
        .keyspace(name)
        .filter(
            _ ->
                state.shardsOf(name).stream()
                    .anyMatch(
                        shard ->
                            shard.phase().isFenced()
                                || count(shard, ObservedCluster.ReplicaSummary::written) > 0))
        .map(
            holder ->
                RequestRefusal.precondition(
                    "the keyspace %s exists already with id %d, and was written"
                        .formatted(name, holder.id())));
  }

  /** Any replica of a leaderless shard may have acknowledged a write alone. */
  private Optional<RequestRefusal> notKnown(ClusterState state, String name) {
    return state.shardsOf(name).stream()
        .filter(
            shard ->
                count(shard, ObservedCluster.ReplicaSummary::unwritten)
                    < (state.isLeaderless(shard) ? shard.replicas().size() : 1))
        .findFirst()
        .map(
            shard ->
                new RequestRefusal(
                    RequestRefusal.Kind.UNAVAILABLE,
                    "it is unknown whether keyspace %s was written, as replicas of its shard %d don't answer: try again, or start their nodes"
                        .formatted(name, shard.id())));
  }

  /**
   * A shard without a leader or a majority can be neither closed nor opened. The other shards would
   * be closed, and then no keyspace would serve the name.
   */
  private Optional<RequestRefusal> unavailable(ClusterState state, Keyspace successor) {
    Set<Long> led = reports.view().map(seen -> seen.shards().keySet()).orElse(Set.of());
    return Stream.of(successor.plainName(), successor.name())
        .flatMap(name -> state.shardsOf(name).stream())
        .filter(shard -> !shard.phase().isFenced() || shard.keyspace().equals(successor.name()))
        .filter(
            shard ->
                successor.isLeaderless()
                    ? shard.spareVoters(reports::isReachable) < 0
                    : !led.contains(shard.id()))
        .findFirst()
        .map(
            shard ->
                new RequestRefusal(
                    RequestRefusal.Kind.UNAVAILABLE,
                    "nothing was replaced, as no %s of shard %d of keyspace %s is known: try again, or start its nodes. If they are lost, see 'kv keyspaces recover %3$s'"
                        .formatted(
                            successor.isLeaderless() ? "majority" : "leader",
                            shard.id(),
                            shard.keyspace())));
  }

  private long count(ShardDescriptor shard, Predicate<ObservedCluster.ReplicaSummary> isCounted) {
    return shard.replicas().stream()
        .flatMap(place -> reports.replica(shard, place).stream())
        .filter(isCounted)
        .count();
  }
}
