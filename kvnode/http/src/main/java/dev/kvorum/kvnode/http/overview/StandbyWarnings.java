package dev.kvorum.kvnode.http.overview;

import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.kvnode.control.CopySummary;
import dev.kvorum.kvnode.http.overview.Warning.Severity;
import dev.kvorum.kvnode.http.overview.Warning.Step;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.status.StandbyStatus;
import dev.kvorum.kvnode.text.SizeText;
import dev.kvorum.kvnode.text.TimeText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@link Warnings} about standbys that don't follow, and about retired keyspaces. Pure. */
record StandbyWarnings(Overview overview, Runbook runbook, long nowMillis) {

  /** Nodes report no progress of a small copy, but such a copy ends long before this time. */
  private static final Duration SMALL_COPY_MAX = Duration.ofMinutes(2);

  Stream<Warning> all() {
    return overview.state().keyspaces().stream()
        .flatMap(keyspace -> (keyspace.isRetired() ? retired(keyspace) : of(keyspace)).stream());
  }

  private Optional<Warning> of(Keyspace keyspace) {
    if (!keyspace.standby().isWaiting()) {
      return Optional.empty();
    }
    StandbyInfo standby = StandbyStatus.of(keyspace, nowMillis);
    return switch (keyspace.standby().phase()) {
      case COPYING, FOLLOWING -> {
        if (standby.phase().equals("stalled")) {
          yield Optional.of(stalled(standby));
        }
        yield keyspace.takesRows() ? Optional.of(incomplete(keyspace, standby)) : Optional.empty();
      }
      case STOPPED -> Optional.of(stopped(standby));
      case PROMOTING -> Optional.of(promoting(standby));
      case NONE, FORCED, SWITCHED -> Optional.empty();
    };
  }

  /** Without meta's leader no round can be committed, and this node may have missed some. */
  private Warning stalled(StandbyInfo standby) {
    boolean hearsMeta = overview.observed().isPresent();
    String cause =
        hearsMeta
            ? standby.problem().orElseThrow()
            : overview.self().name() + " doesn't hear the leader of the meta shard";
    return warning(
        "KvorumStandbyStalled",
        Severity.WARNING,
        "%s is stalled%s: %s".formatted(title(standby), lag(standby), cause),
        Step.of(
            hearsMeta
                ? "Check that its copier runs, and read the copier's log."
                : "See the other warnings, or ask another node: the standby may be well."));
  }

  private Warning incomplete(Keyspace keyspace, StandbyInfo standby) {
    long millis = StandbyStatus.behindMillis(keyspace.standby(), nowMillis);
    boolean hangs = millis > SMALL_COPY_MAX.toMillis() && !makesProgress(keyspace);
    return warning(
        "KvorumStandbyIncomplete",
        hangs ? Severity.WARNING : Severity.INFO,
        "%s can't be promoted yet: its first copy began %s ago%s"
            .formatted(
                title(standby), TimeText.rounded(millis), hangs ? ", and shows no progress" : ""),
        Step.of(
            hangs
                ? "Read the log of its copier. A restart of the copier begins the copy anew."
                : "It follows its source when that copy is complete."));
  }

  private boolean makesProgress(Keyspace keyspace) {
    return CopySummary.allOf(overview.state(), overview.observed()).stream()
        .anyMatch(copy -> copy.keyspace().equals(keyspace.name()));
  }

  private Warning stopped(StandbyInfo standby) {
    return warning(
        "KvorumStandbyStopped",
        Severity.WARNING,
        "%s has stopped for good%s: %s"
            .formatted(title(standby), lag(standby), standby.problem().orElseThrow()),
        Step.of(
            "You can still promote it. If the source is right, start 'kv standby follow' with --again %s, and delete this standby when the new one follows."
                .formatted(standby.id())));
  }

  private Warning promoting(StandbyInfo standby) {
    return warning(
        "KvorumStandbyStalled",
        Severity.WARNING,
        title(standby) + " is being promoted: it takes no more changes, and doesn't serve yet",
        Step.of(
            "That takes seconds. If this warning stays, complete the promotion.",
            runbook.kv("standby promote %s --force".formatted(standby.id()))));
  }

  /** The promotion of a standby of the same name drops the keyspace, so that one needs no hint. */
  private Optional<Warning> retired(Keyspace keyspace) {
    if (!overview.state().standbysOf(keyspace.name()).isEmpty()) {
      return Optional.empty();
    }
    long bytes = overview.bytesByKeyspace().getOrDefault(keyspace.name(), 0L);
    String wayBack = "For the way back, let a standby here follow the side that serves.";
    return Optional.of(
        warning(
            "KvorumKeyspaceRetired",
            Severity.INFO,
            "Keyspace %s was retired for a standby: it serves nothing, and keeps %s"
                .formatted(keyspace.name(), SizeText.rounded(bytes)),
            keyspace.name().equals(ClusterState.DEFAULT_KEYSPACE)
                ? Step.of(wayBack)
                : Step.of(
                    wayBack + " If no client comes here any more, you can drop it.",
                    runbook.kv("keyspaces drop " + keyspace.name()))));
  }

  private static String title(StandbyInfo standby) {
    return "Standby %s of %s".formatted(standby.id(), standby.name());
  }

  private static String lag(StandbyInfo standby) {
    return standby.lagMillis().map(TimeText::rounded).map(", %s behind"::formatted).orElse("");
  }

  private static Warning warning(String name, Severity severity, String text, Step next) {
    return new Warning(name, severity, Wording.sentence(text), List.of(), List.of(), next);
  }
}
