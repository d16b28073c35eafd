package dev.kvorum.kvnode.http.overview;

import dev.kvorum.client.admin.OutageList;
import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.health.TimeStatus.OwnDate;
import dev.kvorum.kvnode.http.overview.Warning.Severity;
import dev.kvorum.kvnode.http.overview.Warning.Step;
import dev.kvorum.kvnode.text.TimeText;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The {@link Warnings} about clocks and outages. Each node judges its own date, so the date of the
 * node that answers doesn't matter. Pure.
 */
record TimeWarnings(Overview overview, Runbook runbook) {
  private static final int KEYSPACES_NAMED_MAX = 5;

  Stream<Warning> all() {
    return Stream.of(
            noAgreedDate().stream(),
            nodesWhere(OwnDate::wrong).stream().map(TimeWarnings::wrongDate),
            new OutageReports(overview).merge().undecided().stream().map(this::undecided))
        .flatMap(some -> some);
  }

  /** The sentence of the warning, and of the event. */
  static String wrongDateText(String node, long aheadMillis) {
    return "The clock of %s is %s %s the majority of the nodes."
        .formatted(
            node, TimeText.rounded(Math.abs(aheadMillis)), aheadMillis > 0 ? "ahead of" : "behind");
  }

  private static Warning wrongDate(OverviewNode node) {
    return new Warning(
        "KvorumClockWrong",
        Severity.WARNING,
        wrongDateText(node.name(), dateOf(node).aheadMillis()),
        List.of(),
        List.of(node.id()),
        Step.of(
            "Correct the date of its machine, and check that NTP runs there. The node uses the majority's date meanwhile, and needs no restart."));
  }

  private Optional<Warning> noAgreedDate() {
    List<OverviewNode> disputing = nodesWhere(OwnDate::disputed);
    if (disputing.isEmpty()) {
      return Optional.empty();
    }
    List<String> dates =
        nodesWhere(_ -> true).stream()
            .map(node -> node.name() + " has " + TimeText.date(dateOf(node).millis()))
            .toList();
    return Optional.of(
        new Warning(
            "KvorumNoAgreedDate",
            Severity.WARNING,
            "No majority of the nodes agrees on a plausible date, so outages don't count against TTLs.",
            List.of(),
            Warnings.nodeIds(disputing),
            Step.of(
                "Correct the dates of the machines, and check that NTP runs there: "
                    + Wording.list(dates)
                    + ".")));
  }

  private Warning undecided(OutageList.Outage outage) {
    List<String> keyspaces = outage.keyspaces();
    String text =
        "An outage of %s, from %s to %s, has not counted against the TTLs in %s."
            .formatted(
                TimeText.rounded(outage.millis()),
                TimeText.date(outage.fromMillis()),
                TimeText.date(outage.toMillis()),
                keyspaces.size() > KEYSPACES_NAMED_MAX
                    ? Wording.count(keyspaces.size(), "keyspace")
                    : (keyspaces.size() == 1 ? "keyspace " : "keyspaces ")
                        + Wording.list(keyspaces));
    return new Warning(
        "KvorumOutageUndecided",
        Severity.WARNING,
        text,
        outage.shards().stream().map(Long::parseUnsignedLong).toList(),
        List.of(),
        Step.of(
            outage
                    .stepBackMillis()
                    .map(TimeText::rounded)
                    .map(
                        "The date had gone back by %s before, so it may only have returned."
                            ::formatted)
                    .orElse("It is longer than outage-limit.")
                + " If the date is wrong, correct it. Otherwise count or dismiss the outage.",
            runbook.kv("outage")));
  }

  private List<OverviewNode> nodesWhere(Predicate<OwnDate> isMeant) {
    return overview.nodes().stream()
        .filter(node -> node.time().map(TimeStatus::date).filter(isMeant).isPresent())
        .toList();
  }

  private static OwnDate dateOf(OverviewNode node) {
    return node.time().orElseThrow().date();
  }
}
