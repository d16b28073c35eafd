package dev.kvorum.operator.standby;

import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVStandby;
import dev.kvorum.operator.api.KVStandbyStatus;
import dev.kvorum.operator.reconcile.ConditionMetadata;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The observed state of a standby and its copier.
 *
 * @param cause of the condition {@code Ready}
 * @param refusal why a part of the spec is not carried out
 * @param standbys oldest first; the last is the one that the status is about. If there is none, the
 *     status keeps its ids
 * @param again the id for the copier's {@code --again}
 */
record StandbyState(
    StandbyPhase phase,
    Cause cause,
    Optional<Cause> refusal,
    List<StandbyInfo> standbys,
    Optional<String> again) {

  private static final Set<String> WARNINGS =
      Set.of(CopierState.RETRYING, CopierState.STUCK, "Forced");

  private StandbyState(StandbyPhase phase, Cause cause, List<StandbyInfo> standbys) {
    this(phase, cause, Optional.empty(), standbys, Optional.empty());
  }

  /** The operator can't see whether there is a standby. */
  static StandbyState unseen(KVStandby resource, String reason, String message) {
    boolean hadStandby = before(resource).map(KVStandbyStatus::id).isPresent();
    return new StandbyState(
        hadStandby ? StandbyPhase.UNKNOWN : StandbyPhase.WAITING,
        new Cause(reason, message),
        List.of());
  }

  static StandbyState refused(KVStandby resource, String reason, String message) {
    return unseen(resource, reason, message)
        .withSpec(Optional.of(new Cause(reason, message)), Optional.empty());
  }

  static StandbyState promoted(StandbyInfo standby) {
    String serves = "keyspace %s serves in this cluster".formatted(standby.name());
    Cause cause =
        standby.phase().equals("switched")
            ? new Cause("Switched", serves + ", with all writes of its source")
            : new Cause(
                "Forced",
                "%s, as its source was at %s. The source was not stopped: keep clients away from it"
                    .formatted(serves, dataTime(standby).orElse("the last round")));
    return new StandbyState(StandbyPhase.PROMOTED, cause, List.of(standby));
  }

  /** Only a standby that follows, and whose copier runs, counts as ready. */
  static StandbyState of(OwnStandbys standbys, CopierState copier) {
    Optional<Cause> absence = absence(standbys, copier);
    boolean hasFailed = copier instanceof CopierState.Failed;
    if (standbys.newest().isEmpty()) {
      return new StandbyState(
          hasFailed ? StandbyPhase.STOPPED : StandbyPhase.WAITING,
          absence.orElseThrow(),
          List.of());
    }
    StandbyInfo standby = standbys.newest().get();
    StandbyPhase phase = StandbyPhase.of(standby);
    // The copier may have promoted the standby, and ended, since the node has answered.
    boolean isEnding = phase == StandbyPhase.SWITCHING && copier instanceof CopierState.Finished;
    if (absence.isEmpty()
        || isEnding
        || phase == StandbyPhase.STOPPED
        || phase == StandbyPhase.PROMOTING) {
      return new StandbyState(phase, shownBy(standby), standbys.waiting());
    }
    return new StandbyState(
        hasFailed ? StandbyPhase.STOPPED : StandbyPhase.STALLED, absence.get(), standbys.waiting());
  }

  /**
   * Why no copier works. A copier that keeps failing runs for some seconds each time, and its cause
   * stays in the status meanwhile.
   */
  private static Optional<Cause> absence(OwnStandbys standbys, CopierState copier) {
    Optional<Cause> absence = copier.absence();
    boolean hasNoEffect =
        standbys.newest().filter(each -> StandbyPhase.of(each) != StandbyPhase.STALLED).isEmpty();
    if (copier instanceof CopierState.Runs(Optional<String> failure)
        && standbys.newest().isEmpty()) {
      absence =
          Optional.of(
              failure
                  .map(why -> new Cause(CopierState.RETRYING, why))
                  .orElse(new Cause(CopierState.STARTING, "the copier checks both clusters")));
    }
    Optional<Cause> lastFailure =
        HasConditions.find(standbys.resource().getStatus(), "Ready")
            .filter(ready -> hasNoEffect && ready.getReason().equals(CopierState.RETRYING))
            .map(ready -> new Cause(ready.getReason(), ready.getMessage()));
    return absence.map(
        cause -> cause.reason().equals(CopierState.STARTING) ? lastFailure.orElse(cause) : cause);
  }

  private static Cause shownBy(StandbyInfo standby) {
    StandbyPhase phase = StandbyPhase.of(standby);
    String advice =
        phase == StandbyPhase.STOPPED
            ? ". If the source is right, the action CopyAgain begins a new standby"
            : "";
    return new Cause(
        phase.text(),
        "standby %s is %s%s%s"
            .formatted(
                standby.id(),
                standby.phase(),
                standby.problem().map(why -> ": " + why).orElse(""),
                advice));
  }

  static StandbyState afterAction(OwnStandbys standbys, StandbyPhase next) {
    return new StandbyState(
        next, new Cause(next.text(), "the nodes carry out the action"), standbys.waiting());
  }

  StandbyState withSpec(Optional<Cause> refused, Optional<String> copiedAgain) {
    return new StandbyState(phase, cause, refused, standbys, copiedAgain);
  }

  boolean isReady() {
    return phase == StandbyPhase.FOLLOWING || phase == StandbyPhase.PROMOTED;
  }

  boolean isWarning() {
    return phase == StandbyPhase.STOPPED
        || phase == StandbyPhase.UNKNOWN
        || (phase == StandbyPhase.STALLED && !cause.reason().equals(CopierState.STARTING))
        || WARNINGS.contains(cause.reason());
  }

  /** Whether the resource's status has another reason. */
  boolean isNewTo(KVStandby resource) {
    return HasConditions.find(resource.getStatus(), "Ready")
        .filter(ready -> ready.getReason().equals(cause.reason()))
        .isEmpty();
  }

  KVStandbyStatus asStatusOf(KVStandby resource, Instant now) {
    Optional<KVStandbyStatus> before = before(resource);
    long generation = resource.getMetadata().getGeneration();
    var metadata =
        new ConditionMetadata(
            generation, before.map(KVStandbyStatus::conditions).orElse(List.of()), now);
    boolean isPromoted = phase == StandbyPhase.PROMOTED;
    Cause accepted = refusal.orElse(new Cause("Accepted", "the spec can be carried out"));
    Optional<StandbyInfo> newest = standbys.reversed().stream().findFirst();
    // What the operator can't see stays as it was, so the lag in kubectl's column grows.
    Optional<KVStandbyStatus> kept = before.filter(_ -> phase == StandbyPhase.UNKNOWN);
    return new KVStandbyStatus(
        generation,
        phase.text(),
        List.of(
            metadata.condition(
                "Accepted", refusal.isEmpty(), accepted.reason(), accepted.message()),
            metadata.condition("Ready", isReady(), cause.reason(), cause.message()),
            metadata.condition("Promoted", isPromoted, cause.reason(), cause.message())),
        newest.map(StandbyInfo::id).or(() -> before.map(KVStandbyStatus::id)).orElse(null),
        standbys.size() > 1
            ? standbys.subList(0, standbys.size() - 1).stream().map(StandbyInfo::id).toList()
            : kept.map(KVStandbyStatus::olderIds).orElse(null),
        newest
            .filter(_ -> !isPromoted)
            .flatMap(StandbyState::dataTime)
            .or(() -> kept.map(KVStandbyStatus::dataTime))
            .orElse(null),
        newest.flatMap(StandbyInfo::lagMillis).map(lag -> Math.ceilDiv(lag, 1000L)).orElse(null),
        isPromoted ? null : CopierJob.name(resource),
        again.or(() -> before.map(KVStandbyStatus::copiedAgain)).orElse(null),
        StandbyAction.lapsed(resource, refusal).orElse(null));
  }

  /** The status of a promoted resource, for its present spec. Health checks wait for that. */
  static KVStandbyStatus repeated(KVStandby resource) {
    KVStandbyStatus last = resource.getStatus();
    long generation = resource.getMetadata().getGeneration();
    return new KVStandbyStatus(
        generation,
        last.phase(),
        last.conditions().stream()
            .map(each -> each.edit().withObservedGeneration(generation).build())
            .toList(),
        last.id(),
        null,
        null,
        null,
        null,
        last.copiedAgain(),
        null);
  }

  private static Optional<String> dataTime(StandbyInfo standby) {
    return standby
        .dataAtMillis()
        .map(millis -> Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString());
  }

  private static Optional<KVStandbyStatus> before(KVStandby resource) {
    return Optional.ofNullable(resource.getStatus());
  }
}
