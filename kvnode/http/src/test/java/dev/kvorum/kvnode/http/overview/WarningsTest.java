package dev.kvorum.kvnode.http.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Checkout;
import dev.kvorum.kvnode.control.CopyReport;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.health.TimeStatus.OwnDate;
import dev.kvorum.kvnode.health.TimeStatus.ShardOutage;
import dev.kvorum.kvnode.http.metrics.LoadSample;
import dev.kvorum.kvnode.http.overview.OverviewNode.State;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.balance.BlockedOperation;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.status.ComparisonSummary;
import dev.kvorum.kvnode.overview.Deployment;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WarningsTest {

  private static final long DAY = Duration.ofDays(1).toMillis();

  private final ReportedCluster cluster = new ReportedCluster();
  private long nowMillis = DAY;
  private Optional<Duration> interval = Optional.of(Duration.ofDays(1));
  private Deployment deployment = new Deployment.Kubernetes("shop", "demo");

  @Test
  void aSoundClusterHasNone() {
    assertEquals(List.of(), lines());
    assertEquals(
        "All 3 nodes answer, and all 2 shards have a replica to spare.", warnings().allIsWell());
  }

  @Test
  void aSilentNodeIsReplacedOnceAnotherHasItsOrdinal() {
    cluster.node(1).state = State.SILENT;
    cluster.node(3).state = State.SILENT;
    cluster.state = new NodeCommand.NodeJoined(4, 2, 1, "c:1", "").applyUnversioned(cluster.state);
    Overview overview = cluster.overview();
    assertEquals(
        List.of(false, false, true),
        overview.nodes().stream()
            .map(node -> OverviewNodeJson.of(node, overview, List.of()).has("replaced"))
            .toList());
  }

  @Test
  void aCloneIsNamedWithBothAddresses() {
    cluster.node(1).refusedCopies = List.of(new RefusedCopy(3, "10.0.0.9:7083", ""));
    cluster.node(2).refusedCopies = List.of(new RefusedCopy(3, "10.0.0.9:7083", "10.0.0.3:7083"));
    assertEquals(
        List.of(
            "WARNING KvorumNodeCloned [] [3] A process at 10.0.0.9:7083 has a copy of the disk of node3, which runs at 10.0.0.3:7083."),
        lines());
  }

  @Test
  void anOldDiskIsNotCalledSilentAndLeadsToTheSalvageOnlyWithoutAQuorum() {
    cluster.node(3).state = State.SILENT;
    cluster.node(2).refusedCopies = List.of(new RefusedCopy(3, "10.0.0.3:7083", ""));
    assertEquals(
        List.of(
            "WARNING KvorumDiskOutdated [0, 1] [3] node3 is refused, because it runs on an old copy of its disk at 10.0.0.3:7083.",
            "WARNING KvorumShardAtRisk [0, 1] [3] 2 of 2 shards have no replica to spare."),
        lines());
    assertFalse(warnings().all().getFirst().next().text().contains("salvage"));
    cluster.node(1).state = State.SILENT;
    cluster.node(2).knows(1, 0, Map.of());
    assertTrue(lines().getFirst().startsWith("CRITICAL KvorumDiskOutdated"), lines()::toString);
    assertTrue(warnings().all().getFirst().next().text().contains("kv backup salvage"));
  }

  @Test
  void replicasThatContradictEachOtherLeadToTheSalvage() {
    cluster.node(3).health =
        new NodeHealth(
            1,
            NodeHealth.Disk.OK,
            0,
            0,
            List.of(),
            List.of(),
            List.of(),
            "",
            List.of(),
            List.of(1L));
    assertEquals(
        List.of(
            "CRITICAL KvorumReplicasContradict [1] [3] node3 has another history of 1 shard than the other replicas, so these replicas have stopped serving."),
        lines());
    assertTrue(warnings().all().getFirst().next().text().contains("kv backup salvage"));
  }

  @Test
  void aSilentNodePutsShardsAtRiskAndTwoStopThem() {
    cluster.node(3).state = State.SILENT;
    assertEquals(
        List.of(
            "WARNING KvorumShardAtRisk [0, 1] [3] 2 of 2 shards have no replica to spare.",
            "WARNING KvorumNodeDown [0, 1] [3] node3 is silent."),
        lines());
    cluster.node(1).state = State.SILENT;
    cluster.node(2).knows(1, 0, Map.of());
    assertEquals(
        "CRITICAL KvorumShardWithoutLeader [0, 1] [1, 3] 2 of 2 shards have no leader.",
        lines().getFirst());
    assertTrue(warnings().all().getFirst().next().text().contains("disaster-recovery.md"));
  }

  @Test
  void aLockThatStaysIsNamedWithTheShardThatItWaitsFor() throws IOException {
    Map<Long, Long> lags = Map.of(1L, 0L, 2L, 0L, 3L, 0L);
    cluster.node(1).replicas.put(1L, new NodeOverview.Replica(1, 1, 0, 0, 100, lags, 9_999, 7));
    assertEquals(List.of(), lines());
    cluster.node(1).replicas.put(1L, new NodeOverview.Replica(1, 1, 0, 0, 100, lags, 12_000, 7));
    assertEquals(
        List.of(
            "WARNING KvorumLockStays [1] [] Transactions keep keys of 1 shard locked; the oldest"
                + " lock, in shard 1, has waited 12 s for shard 7."),
        lines());
    assertAllAreAlerts();
  }

  @Test
  void aWrongClockAndADisputedDateAreNamed() throws IOException {
    cluster.node(1).time = time(new OwnDate(0, -3 * DAY + 5, true, false));
    cluster.node(2).time = time(new OwnDate(DAY, 2_600, true, false));
    assertEquals(
        List.of(
            "WARNING KvorumClockWrong [] [1] The clock of node1 is 3 days behind the majority of the nodes.",
            "WARNING KvorumClockWrong [] [2] The clock of node2 is 3 s ahead of the majority of the nodes."),
        lines());
    assertAllAreAlerts();

    cluster.node(1).time = time(new OwnDate(0, 0, false, true));
    cluster.node(2).time = time(new OwnDate(DAY, DAY, false, true));
    assertEquals(
        List.of(
            "WARNING KvorumNoAgreedDate [] [1, 2] No majority of the nodes agrees on a plausible date, so outages don't count against TTLs."),
        lines());
    String next = warnings().all().getFirst().next().text();
    assertTrue(
        next.endsWith("node1 has 1970-01-01T00:00:00Z and node2 has 1970-01-02T00:00:00Z."), next);
    assertAllAreAlerts();
  }

  @Test
  void eachUndecidedOutageThatALeaderReportsHasOneWarning() throws IOException {

    var date = new OwnDate(0, 0, false, false);
    var first = new ShardOutage(1, 0, 59 * DAY, false, 0);
    cluster.node(2).time = time(date, first);
    cluster.node(1).time = time(date, new ShardOutage(1, 0, 59 * DAY, true, 0));
    assertEquals(List.of(), lines());

    cluster.node(1).time =
        time(
            date,
            first,
            new ShardOutage(1, 59 * DAY, 61 * DAY, false, 0),
            new ShardOutage(1, 5_000, 59 * DAY, false, 0));
    String line =
        "WARNING KvorumOutageUndecided [1] [] An outage of %s, has not counted against the TTLs in keyspace default.";
    assertEquals(
        Stream.of(
                "59 days, from 1970-01-01T00:00:00Z to 1970-03-01T00:00:05Z",
                "61 days, from 1970-03-01T00:00:00Z to 1970-05-01T00:00:00Z")
            .map(line::formatted)
            .toList(),
        lines());
    assertEquals("kubectl -n shop exec node2 -- kv outage", command());
    assertAllAreAlerts();
  }

  @Test
  void theCommandFitsWhereTheClusterRuns() {
    cluster.node(3).state = State.SILENT;
    assertEquals("kubectl -n shop describe pod node3", command());
    deployment = new Deployment.Local("/my data", 7081, ReportedCluster.ADMIN);
    assertEquals("kv local start 3 --data '/my data'", command());
    assertEquals("node3", Runbook.likelyName(deployment, cluster.state.node(3).orElseThrow()));
    deployment = new Deployment.Servers(ReportedCluster.ADMIN);
    assertEquals("kv nodes list --admin http://10.0.0.2:9081", command());
  }

  @Test
  void eachTroubleOfANodeHasTheNameOfItsAlertAndTheWorstComesFirst() throws IOException {
    cluster.node(1).knows(1, 1, Map.of(1L, 0L, 2L, 10_000L, 3L, 10_001L));
    cluster.node(1).freeBytes = 1000 << 20;
    cluster.node(1).heapUsed = 0.81;
    cluster.node(1).certificate =
        List.of(new NodeOverview.Certificate("1", 30 * DAY, 20 * DAY, ""));
    cluster.node(2).state = State.STARTING;
    cluster.node(2).certificate =
        List.of(new NodeOverview.Certificate("2", -1, 99 * DAY, "no key"));
    int[] syncs = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
    cluster.node(2).lastMinute =
        new LoadSample(0, 60_000, new int[] {100}, 6, new int[0], new int[0], syncs);
    cluster.node(3).writable = false;
    assertEquals(
        List.of(
            "CRITICAL KvorumDiskFull [] [3] The disk of node3 is full, so it refuses puts.",
            "WARNING KvorumShardAtRisk [0, 1] [3] 2 of 2 shards have no replica to spare.",
            "WARNING KvorumDiskNearlyFull [] [1] The disk of node1 has 1000.0 MiB left.",
            "WARNING KvorumHeapShareNearlyFull [] [1] The heap share watches of node1 is 81 % full.",
            "WARNING KvorumCertificateExpiring [] [1] The CA of node1 expires in 20 days.",
            "WARNING KvorumNodeNotReady [] [2] node2 is not ready.",
            "WARNING KvorumDiskSlow [] [2] The disk of node2 is slow: one in a hundred syncs takes 497 ms.",
            "WARNING KvorumCertificateExpiring [] [2] The certificate of node2 has expired.",
            "WARNING KvorumCertificateFilesUnusable [] [2] node2 can't use its certificate files.",
            "WARNING KvorumReplicaLags [0, 1] [3] node3 lags behind in 2 shards.",
            "WARNING KvorumRequestsFail [] [2] 6 of 100 requests failed in the last minute."),
        lines());
    assertAllAreAlerts();
  }

  @Test
  void aSickNodeIsNamedWithItsCauseAndNobodyIsToldToStartIt() throws IOException {
    long replica = cluster.state.shard(1).orElseThrow().replicaOn(3).orElseThrow();
    var damaged =
        new NodeHealth.DamagedReplica(replica, 1, false, NodeHealth.Repair.TOO_OFTEN, "a bit");
    cluster.node(3).health =
        new NodeHealth(
            1,
            NodeHealth.Disk.OK,
            0,
            0,
            List.of(),
            List.of(),
            List.of(damaged),
            "",
            List.of(),
            List.of());
    assertEquals(
        List.of(
            "WARNING KvorumDataDamaged [1] [3] node3 has 1 damaged replica.",
            "WARNING KvorumShardAtRisk [1] [3] 1 of 2 shards has no replica to spare."),
        lines());
    assertEquals("kubectl -n shop exec node2 -- kv shards replace 1 --node 3", command());
    cluster.node(1).health =
        new NodeHealth(
            1,
            NodeHealth.Disk.HUNG,
            9_000,
            80,
            List.of(),
            List.of(),
            List.of(),
            "",
            List.of(),
            List.of());
    cluster.node(2).health =
        new NodeHealth(
            1,
            NodeHealth.Disk.OK,
            0,
            0,
            List.of(),
            List.of(3L),
            List.of(),
            "",
            List.of(),
            List.of());
    cluster.node(3).state = State.SILENT;
    assertTrue(
        lines()
            .containsAll(
                List.of(
                    "WARNING KvorumDiskHung [] [1] The disk of node1 hangs: a write has not returned for 9 s.",
                    "WARNING KvorumNodeStarved [] [1] node1 gets no processor for 80 % of the time.",
                    "WARNING KvorumLinkBroken [] [2, 3] node2 can't reach node3.")),
        lines()::toString);
    assertTrue(lines().stream().noneMatch(line -> line.contains("KvorumNodeDown")));
    assertAllAreAlerts();
  }

  @Test
  void twoNodesThatDieOneAfterTheOtherAreDownAndNoLinkIsBroken() {
    cluster.node(1).state = State.SILENT;
    cluster.node(3).state = State.SILENT;
    cluster.node(2).silentMillis = Map.of(1L, 7_000L, 3L, 4_000L);
    // The last report of node 3 said that it reached node 1.
    cluster.node(2).health =
        new NodeHealth(
            1,
            NodeHealth.Disk.OK,
            0,
            0,
            List.of(),
            List.of(1L),
            List.of(),
            "",
            List.of(),
            List.of());

    assertEquals(
        List.of("KvorumNodeDown [1]", "KvorumNodeDown [3]"),
        warnings().all().stream()
            .filter(each -> each.name().matches("KvorumNodeDown|KvorumLinkBroken"))
            .map(each -> each.name() + " " + each.nodes())
            .toList());
  }

  @Test
  void aLinkThatWorksAgainIsNotBroken() {
    cluster.node(2).health =
        new NodeHealth(
            1,
            NodeHealth.Disk.OK,
            0,
            0,
            List.of(3L),
            List.of(3L),
            List.of(),
            "",
            List.of(),
            List.of());

    assertEquals(List.of(), lines());
  }

  @Test
  void nobodyIsToldToStartNodesThatRunWithDamagedReplicas() {
    for (int node = 1; node <= 3; node++) {
      long replica = cluster.state.shard(1).orElseThrow().replicaOn(node).orElseThrow();
      var damaged =
          new NodeHealth.DamagedReplica(replica, 1, false, NodeHealth.Repair.AUTOMATIC, "a bit");
      cluster.node(node).health =
          new NodeHealth(
              1,
              NodeHealth.Disk.OK,
              0,
              0,
              List.of(),
              List.of(),
              List.of(damaged),
              "",
              List.of(),
              List.of());
    }

    List<String> steps = warnings().all().stream().map(each -> each.next().text()).toList();

    assertTrue(
        steps.stream().anyMatch(step -> step.endsWith("lost-shards.md. The damage: a bit")),
        steps::toString);
    assertTrue(steps.stream().noneMatch(step -> step.contains("Start")), steps::toString);
  }

  @Test
  void oneSlowSyncOfAFewIsNoSlowDisk() {
    int[] syncs = {20, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
    cluster.node(2).lastMinute =
        new LoadSample(0, 60_000, new int[0], 0, new int[0], new int[0], syncs);
    assertEquals(List.of(), lines());
  }

  @Test
  void aSuspectIsToBeReplacedUnlessAllAre() {
    suspect(3);
    assertEquals(
        List.of("CRITICAL KvorumReplicasDiffer [1] [3] 1 replica differs from the others."),
        lines());
    assertEquals("kubectl -n shop exec node2 -- kv shards replace 1 --node 3", command());
    suspect(1, 2, 3);
    assertEquals("kubectl -n shop exec node2 -- kv shards compare", command());
  }

  @Test
  void aComparisonIsOverdueAfterTwoIntervals() {
    nowMillis = 3 * DAY;
    assertEquals(List.of(), lines(), "the shard may be new");
    suspect();
    assertEquals(
        List.of(
            "WARNING KvorumComparisonOverdue [1] [] The comparison of replicas is overdue in 1 shard."),
        lines());
    interval = Optional.of(Duration.ofDays(7));
    assertEquals(List.of(), lines());
    interval = Optional.empty();
    assertEquals(List.of(), lines());
  }

  @Test
  void aBlockedChangeIsNoTroubleWhileOthersAreUnderWay() {
    var blocked = List.of(new BlockedOperation("a node is needed", List.of(1L)));
    cluster.observed =
        Optional.of(
            new ObservedCluster(
                blocked, Map.of(), Map.of(), Map.of(), List.of(), List.of(), List.of()));
    assertEquals(
        List.of("WARNING KvorumOperationBlocked [1] [] A change waits: a node is needed."),
        lines());
    var copying =
        new ObservedCluster.ShardSummary(
            1, Map.of(4L, new ObservedCluster.ReplicaSummary(true, 0, true, 0)));
    cluster.observed =
        Optional.of(
            new ObservedCluster(
                blocked, Map.of(), Map.of(1L, copying), Map.of(), List.of(), List.of(), List.of()));
    assertEquals(Warning.Severity.INFO, warnings().all().getFirst().severity());
  }

  @Test
  void aKeyspaceIsNamedBeforeItIsFullAndThen() throws IOException {
    deployment = new Deployment.Servers(ReportedCluster.ADMIN);
    cluster.state = new KeyspaceCommand.SetQuota(Keyspace.FIRST, 3L << 30).next(cluster.state);
    grow(800L << 20);
    assertEquals(List.of(), lines());

    grow(900L << 20);
    assertEquals(
        List.of(
            "WARNING KvorumKeyspaceNearlyFull [] [] Keyspace default is nearly full: it uses 2.6 GiB, and its quota is 3.0 GiB."),
        lines());
    assertEquals("kv keyspaces set default --quota 8Gi --admin http://10.0.0.2:9081", command());
    assertAllAreAlerts();

    grow(5L << 30);
    cluster.state = new KeyspaceStep.MarkFull(Keyspace.FIRST, true).next(cluster.state);
    String full =
        "CRITICAL KvorumKeyspaceFull [] [] Keyspace default is full and refuses puts: it uses 15.0 GiB, and its quota is 3.0 GiB.";
    assertEquals(List.of(full), lines());
    assertEquals("kv keyspaces set default --quota 32Gi --admin http://10.0.0.2:9081", command());
    assertAllAreAlerts();

    cluster.node(3).state = State.SILENT;
    assertEquals(full, lines().getFirst());
  }

  @Test
  void aRetiredKeyspaceIsNamedWithItsSizeAndIsNeitherFullNorToBeSplit() {
    cluster.state = new KeyspaceCommand.SetQuota(Keyspace.FIRST, 3L << 30).next(cluster.state);
    grow(40L << 30);
    var heir = new Handover.Heir(new UUID(3, 4), 7, 1);
    cluster.state =
        new CopierCommand.Pause(Keyspace.FIRST, 0, heir, 0).applyUnversioned(cluster.state);
    cluster.state = new CopierCommand.Retire(Keyspace.FIRST, 1, 0).applyUnversioned(cluster.state);

    assertEquals(
        List.of(
            "INFO KvorumKeyspaceRetired [] [] Keyspace default was retired for a standby: it serves nothing, and keeps 120.0 GiB."),
        lines());
  }

  @Test
  void aLargeShardIsNamedWithTheCommandThatSplitsIt() {
    grow(SizeWarnings.SHARD_BYTES_MAX);
    assertEquals(List.of(), lines());
    grow(40L << 30);
    assertEquals(
        List.of(
            "WARNING KvorumShardLarge [1] [] Keyspace default has 1 shard of up to 40.0 GiB, whose rebuild takes long."),
        lines());
    assertEquals("Set spec.shards to 8.", warnings().all().getFirst().next().text());
    deployment = new Deployment.Servers(ReportedCluster.ADMIN);
    assertEquals("kv shards set 8 --keyspace default --admin http://10.0.0.2:9081", command());
  }

  @Test
  void aReshardingThatStillCopiesSaysSoByItsSlowestNode() {
    grow(40L << 30);
    copy(report(1, Kind.RESHARDING, 3), report(2, Kind.RESHARDING, 1));
    assertEquals(
        List.of(
            "INFO KvorumCopyRuns [1] [2] The resharding of keyspace default is still copying keys,"
                + " most on node 1: 1.0 GiB done, 3.0 GiB to go, about 3 min left."),
        lines());
  }

  @Test
  void aRebuildIsNamedOnceAndABackupAddsUpItsNodes() {
    copy(
        report(3, Kind.SNAPSHOT, 2),
        report(3, Kind.REBUILD, 1),
        report(1, Kind.BACKUP, 3),
        report(2, Kind.BACKUP, 2));
    assertEquals(
        List.of(
            "INFO KvorumCopyRuns [1] [3] Node 2 copies shard 1 from another node: 1.0 GiB done, 3.0 GiB to go, about 3 min left.",
            "INFO KvorumCopyRuns [1] [1, 2] A backup reads keyspace default: 5.0 GiB done, 3.0 GiB to go, about 120 s left."),
        lines());
  }

  private void grow(long bytes) {
    for (int node = 1; node <= 3; node++) {
      Map<Long, Long> lags = node == 1 ? Map.of(1L, 0L, 2L, 0L, 3L, 0L) : Map.of();
      cluster.node(node).replicas.put(1L, new NodeOverview.Replica(1, 1, 0, 0, bytes, lags, 0, 0));
    }
  }

  private void copy(CopyReport... reports) {
    cluster.observed =
        Optional.of(
            new ObservedCluster(
                List.of(), Map.of(), Map.of(), Map.of(), List.of(), List.of(), List.of(reports)));
  }

  /** Of 4 GiB, at one a minute. */
  private static CopyReport report(long node, Kind kind, long gibibytes) {
    var bytes = new ByteProgress(gibibytes << 30, 4L << 30);
    return new CopyReport(node, new CopyProgress(kind, 1, bytes), (4 - gibibytes) * 60_000);
  }

  private void suspect(long... nodes) {
    ShardDescriptor shard = cluster.state.shard(1).orElseThrow();
    List<Long> replicas =
        LongStream.of(nodes).mapToObj(node -> shard.replicaOn(node).orElseThrow()).toList();
    var attempt = ComparisonCommand.Attempt.of(cluster.state, shard);
    cluster.state =
        new ComparisonCommand.Compared(attempt, 1, replicas, List.of())
            .applyUnversioned(cluster.state);
  }

  private void assertAllAreAlerts() throws IOException {
    String alerts = Files.readString(Checkout.file("helm/kvorum/files/alerts.yaml"));
    warnings()
        .all()
        .forEach(each -> assertTrue(alerts.contains("alert: " + each.name() + "\n"), each::name));
  }

  private static List<TimeStatus> time(OwnDate date, ShardOutage... outages) {
    return List.of(new TimeStatus(date, List.of(outages), List.of()));
  }

  private String command() {
    return warnings().all().getFirst().next().command().orElseThrow();
  }

  private List<String> lines() {
    return warnings().all().stream()
        .map(
            each ->
                "%s %s %s %s %s"
                    .formatted(
                        each.severity(), each.name(), each.shards(), each.nodes(), each.text()))
        .toList();
  }

  private Warnings warnings() {
    Overview overview = cluster.overview();
    return new Warnings(
        overview,
        new Runbook(deployment, overview.self()),
        ComparisonSummary.of(cluster.state, interval, nowMillis),
        nowMillis);
  }
}
