package dev.kvorum.kvnode.cli.backup;

import static dev.kvorum.kvnode.cli.backup.BackupTarget.END;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.text.TimeText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the point that an id, {@code latest} or a time means. Pure.
 *
 * @param warn is told of the points that it passes over
 */
record PointChoice(Catalog catalog, Consumer<String> warn) {
  /** A cut takes its views within this time after its date. */
  private static final Duration CUT_MAX = Duration.ofSeconds(1);

  KeyspaceSources named(String id) {
    if (id.equals(BackupRepository.LATEST)) {
      return latest("");
    }
    RestorePoint point =
        catalog.withId(id).orElseThrow(() -> notFound("backup " + id, whereToLook()));
    return new KeyspaceSources(this, point, point, point.name().isIncrement());
  }

  /** Of several clusters the newest backup may be that of the empty one that is to be restored. */
  KeyspaceSources latest(String clusterPrefix) {
    List<String> clusters = catalog.clusters(clusterPrefix);
    if (clusters.size() > 1) {
      throw severalClusters(
          "Name the id of one: ", describe(clusters, END, RestorePoint::exists, "%s, up to %s"));
    }
    Optional<KeyspaceSources> found =
        clusters.stream().findAny().flatMap(cluster -> last(cluster, END, _ -> true));
    refuseBrokenLinks(
        link -> found.stream().allMatch(each -> link.mayHidePointAfter(each.chosen().name())));
    return found.orElseThrow(
        () ->
            notFound(
                "verified backup" + (clusterPrefix.isEmpty() ? "" : " of cluster " + clusterPrefix),
                whereToLook()));
  }

  /**
   * The newest verified point of a running cluster whose cut was complete by then.
   *
   * @param own the cluster that counts if there are several
   */
  KeyspaceSources before(String text, String clusterPrefix, Supplier<String> own) {
    List<String> clusters = catalog.clusters(clusterPrefix);
    Instant time =
        PointInTime.parse(text)
            .orElseThrow(
                () ->
                    CommandFailedException.usage(
                        "--before takes " + PointInTime.FORM, whatThereIs()));
    if (time.isAfter(catalog.now())) {
      throw CommandFailedException.usage(
          "%s is in the future: it is %s now"
              .formatted(time, TimeText.date(catalog.now().toEpochMilli())),
          whatThereIs());
    }
    Instant begun = time.minus(CUT_MAX);
    Predicate<RestorePoint> counts =
        point -> !point.matches(each -> each.isSalvage() || each.atMillis() > begun.toEpochMilli());
    Optional<KeyspaceSources> found =
        (clusters.size() > 1 ? Optional.of(own.get()) : clusters.stream().findAny())
            .filter(clusters::contains)
            .flatMap(cluster -> last(cluster, BackupName.moment(time), counts));
    if (found.isPresent()) {
      refuseBrokenLinks(
          link ->
              link.mayHidePointAfter(found.get().chosen().name()) && link.mayHidePointBefore(time));
      return found.get();
    }
    // By their ids alone, which have no milliseconds: another cluster may have another key.
    String others =
        describe(
            clusters,
            BackupName.moment(begun),
            RestorePoint::mayBeVerified,
            "%2$s of cluster %1$s");
    throw clusters.size() > 1 && !others.isEmpty()
        ? severalClusters("Name the last point of the right one in place of the time: ", others)
        : notFound("verified backup from before " + time, whatThereIs());
  }

  /**
   * One from the future counts only if there is no other. An archived point counts, and fails when
   * it is opened: the store can bring it back, so nobody needs to settle for older data.
   */
  private Optional<KeyspaceSources> last(
      String cluster, String before, Predicate<RestorePoint> counts) {
    List<BackupName> future = new ArrayList<>();
    List<BackupName> unsound = new ArrayList<>();
    Optional<RestorePoint> found =
        catalog.search(
            cluster,
            before,
            _ -> true,
            point -> {
              if (!point.exists() || !counts.test(point)) {
                return false;
              }
              if (point.mayBeVerified() && !catalog.isFuture(point.name())) {
                return true;
              }
              (catalog.isFuture(point.name()) ? future : unsound).add(point.name());
              return false;
            });
    found.ifPresent(point -> passOver(future, point));
    Optional<RestorePoint> taken =
        found.or(() -> catalog.points(future).filter(RestorePoint::mayBeVerified).findFirst());
    taken.ifPresent(point -> passOver(unsound, point));
    Optional<RestorePoint> meant =
        catalog.points(unsound).filter(each -> each.readable().isPresent()).findFirst();
    return taken.map(
        point ->
            new KeyspaceSources(
                this,
                point,
                meant.orElse(point),
                point.name().isIncrement() || !before.equals(END)));
  }

  /** Says why some points were not taken: each reason once, for its newest point. */
  void passOver(List<BackupName> skipped, RestorePoint taken) {
    Map<String, BackupName> byReason = new LinkedHashMap<>();
    catalog.points(skipped).forEach(point -> byReason.putIfAbsent(whyNot(point), point.name()));
    byReason.forEach(
        (why, name) ->
            warn.accept(
                "%s %s, so an earlier point is taken: %s"
                    .formatted(name.describe(), why, taken.name().olderThan(name))));
  }

  private String whyNot(RestorePoint point) {
    if (!point.isVerified()) {
      return point.mark().has("damaged") ? "is marked as damaged" : "is " + point.state();
    }
    return catalog.isFuture(point.name()) ? "is from the future" : "needs another key or kv";
  }

  private void refuseBrokenLinks(Predicate<BrokenLink> mayHideWantedPoint) {
    for (BrokenLink link : catalog.index().brokenLinks()) {
      if (mayHideWantedPoint.test(link)) {
        throw BackupFailures.failed(
            catalog.url() + ": " + link.describe(),
            "It may have a newer backup: mount its disk, remove the link, or name an id.");
      }
    }
  }

  /** The last point of each cluster. */
  private Stream<BackupName> lastOf(
      List<String> clusters, String before, Predicate<RestorePoint> counts) {
    return clusters.stream()
        .sorted()
        .flatMap(cluster -> catalog.search(cluster, before, _ -> true, counts).stream())
        .map(RestorePoint::name);
  }

  private String describe(
      List<String> clusters, String before, Predicate<RestorePoint> counts, String format) {
    return lastOf(clusters, before, counts)
        .map(name -> format.formatted(name.cluster(), name.id()))
        .collect(Collectors.joining("; "));
  }

  private CommandFailedException severalClusters(String advice, String points) {
    return CommandFailedException.usage(
        catalog.url() + " has backups of several clusters", advice + points + ".");
  }

  private CommandFailedException notFound(String what, String advice) {
    return new CommandFailedException(
        ExitCode.NOT_FOUND, catalog.url() + " has no " + what, advice);
  }

  private String whereToLook() {
    return catalog.clusters("").isEmpty()
        ? BackupRepository.LAYOUT
        : "'kv backup list' shows what it has.";
  }

  private String whatThereIs() {
    List<String> clusters = catalog.clusters("");
    List<BackupName> ends =
        Catalog.newestFirst(
            Stream.concat(
                lastOf(clusters, END, RestorePoint::exists),
                clusters.stream().flatMap(catalog::backups).map(RestorePoint::name)));
    return ends.isEmpty()
        ? BackupRepository.LAYOUT
        : "Its points reach from %s to %s: 'kv backup list --increments' shows them."
            .formatted(ends.getLast().time(), ends.getFirst().time());
  }
}
