package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.http.metrics.LoadSample;
import dev.kvorum.kvnode.http.overview.Warning.Severity;
import dev.kvorum.kvnode.http.overview.Warning.Step;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.text.SizeText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The {@link Warnings} about single nodes, with the thresholds of the alerts. Pure. */
record NodeWarnings(Overview overview, Runbook runbook) {

  private static final int DISK_FREE_PART_MIN = 10;
  private static final double HEAP_USED_MAX = 0.8;
  private static final double SYNC_P99_MILLIS_MAX = 250;

  /** Of fewer syncs the p99 is only the slowest, so the median decides. */
  private static final int SYNCS_MIN = 100;

  private static final long CERTIFICATE_MILLIS_MIN = Duration.ofDays(21).toMillis();

  /** Silent nodes come first. */
  Stream<Warning> all() {
    return Stream.concat(
        overview.nodes().stream().filter(overview::isDown).map(this::down),
        overview.nodes().stream()
            .flatMap(
                node ->
                    Stream.concat(
                        lags(node).stream(),
                        node.status().stream().flatMap(status -> of(node, status)))));
  }

  Stream<Warning> notReady() {
    return overview.nodes().stream()
        .flatMap(node -> node.status().flatMap(status -> notReady(node, status)).stream());
  }

  private Stream<Warning> of(OverviewNode node, NodeOverview.Status status) {
    return Stream.of(
            notReady(node, status).stream(),
            diskSpace(node, status).stream(),
            slowDisk(node, status).stream(),
            heap(node, status),
            status.certificate().stream().flatMap(each -> expiry(node, each).stream()),
            status.certificate().stream().flatMap(each -> unusableFiles(node, each).stream()))
        .flatMap(some -> some);
  }

  private Warning down(OverviewNode node) {
    return new Warning(
        "KvorumNodeDown",
        Severity.WARNING,
        node.name() + " is silent.",
        Warnings.shardIds(overview.shardsOn(node, _ -> true)),
        List.of(node.id()),
        runbook.bringBack(node));
  }

  private Optional<Warning> lags(OverviewNode node) {
    List<Long> shards =
        Warnings.shardIds(overview.shardsOn(node, OverviewShard.Replica::isLagging));
    if (shards.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Warning(
            "KvorumReplicaLags",
            Severity.WARNING,
            "%s lags behind in %s.".formatted(node.name(), Wording.count(shards.size(), "shard")),
            shards,
            List.of(node.id()),
            runbook.readLog(
                "Wait while it catches up. If it doesn't, check its disk, processor and network.",
                node)));
  }

  private Optional<Warning> notReady(OverviewNode node, NodeOverview.Status status) {
    if (node.state() != OverviewNode.State.STARTING) {
      return Optional.empty();
    }
    String text = node.name() + " is not ready.";
    String advice = (Wording.sentence(status.detail()) + " If this lasts, read its log.").strip();
    return Optional.of(warning("KvorumNodeNotReady", node, text, runbook.readLog(advice, node)));
  }

  private Optional<Warning> diskSpace(OverviewNode node, NodeOverview.Status status) {
    NodeControl.Storage disk = status.storage();
    Step next = runbook.edit("Enlarge the disk, add a node, or delete keys.");
    if (!disk.writable()) {
      String text = "The disk of " + node.name() + " is full, so it refuses puts.";
      return Optional.of(
          new Warning(
              "KvorumDiskFull", Severity.CRITICAL, text, List.of(), List.of(node.id()), next));
    }
    if (disk.freeBytes()
        >= Math.max(disk.sizeBytes() / DISK_FREE_PART_MIN, 2 * status.diskLowBytes())) {
      return Optional.empty();
    }
    String text =
        "The disk of %s has %s left.".formatted(node.name(), SizeText.rounded(disk.freeBytes()));
    return Optional.of(warning("KvorumDiskNearlyFull", node, text, next));
  }

  private static Optional<Warning> slowDisk(OverviewNode node, NodeOverview.Status status) {
    int[] syncs = status.lastMinute().syncs();
    double millis = LoadSample.quantileMillis(syncs, 0.99).orElse(0);
    boolean isFew = status.lastMinute().syncCount() < SYNCS_MIN;
    NodeHealth health = node.healthOrSound();
    boolean isSlow =
        (isFew ? LoadSample.quantileMillis(syncs, 0.5).orElse(0) : millis) > SYNC_P99_MILLIS_MAX
            && !health.isStarved();
    if (health.disk() == NodeHealth.Disk.HUNG || (!isSlow && health.disk() == NodeHealth.Disk.OK)) {
      return Optional.empty();
    }
    String text =
        "The disk of %s is slow: one in a hundred syncs takes %s."
            .formatted(node.name(), Wording.duration(isSlow ? (long) millis : health.syncMillis()));
    return Optional.of(
        warning(
            "KvorumDiskSlow",
            node,
            text,
            Step.of("Check what else uses the disk, or use a faster one.")));
  }

  private Stream<Warning> heap(OverviewNode node, NodeOverview.Status status) {
    return new TreeMap<>(status.heapUsed())
        .entrySet().stream()
            .filter(share -> share.getValue() > HEAP_USED_MAX)
            .map(
                share ->
                    "The heap share %s of %s is %d %% full."
                        .formatted(share.getKey(), node.name(), Math.round(100 * share.getValue())))
            .map(
                text ->
                    warning(
                        "KvorumHeapShareNearlyFull",
                        node,
                        text,
                        runbook.edit("Give the nodes more memory, or lower that load.")));
  }

  private Optional<Warning> expiry(OverviewNode node, NodeOverview.Certificate certificate) {
    long millis = Math.min(certificate.expiresInMillis(), certificate.caExpiresInMillis());
    if (millis >= CERTIFICATE_MILLIS_MIN) {
      return Optional.empty();
    }
    String text =
        "The %s of %s %s."
            .formatted(
                millis == certificate.caExpiresInMillis() ? "CA" : "certificate",
                node.name(),
                millis > 0 ? "expires in " + Wording.duration(millis) : "has expired");
    return Optional.of(
        warning(
            "KvorumCertificateExpiring",
            node,
            text,
            runbook.describe("Renew it: clients with TLS can't connect once it has expired.")));
  }

  private Optional<Warning> unusableFiles(OverviewNode node, NodeOverview.Certificate certificate) {
    if (certificate.problem().isEmpty()) {
      return Optional.empty();
    }
    String text = node.name() + " can't use its certificate files.";
    String advice =
        Wording.sentence("Repair them, and restart no node until then: " + certificate.problem());
    return Optional.of(
        warning("KvorumCertificateFilesUnusable", node, text, runbook.describe(advice)));
  }

  private static Warning warning(String name, OverviewNode node, String text, Step next) {
    return new Warning(name, Severity.WARNING, text, List.of(), List.of(node.id()), next);
  }
}
