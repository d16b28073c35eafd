package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.LogOutline;
import dev.kvorum.kvnode.backup.SalvageEvidence;
import dev.kvorum.kvnode.backup.ShardCopy;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The choice among salvages. Those without {@link #committed} are as 0.7.0 has written them. */
class RestorePlanTest {

  private static final long HALF = HashRange.END / 2;
  private static final long END = HashRange.END;

  @Test
  void theLastTermCountsBeforeTheIndex() {
    assertEquals(
        List.of("b: 1 from 0", "a: 2 from " + HALF),
        parts(
            disk("a", shard(1, 0, HALF, 2, 90), shard(2, HALF, END, 3, 41)),
            disk("b", shard(1, 0, HALF, 3, 80), shard(2, HALF, END, 3, 40))));
  }

  @Test
  void theChildOfASplitCountsBeforeAParentThatHasNotSplit() {
    assertEquals(
        List.of("a: 1 from 0", "b: 5 from " + HALF),
        parts(disk("a", shard(1, 0, END, 2, 90)), disk("b", shard(5, HALF, END, 1, 95))));
  }

  @Test
  void aParentThatIsBehindStandsInForAChildThatNoDiskHas() {
    assertEquals(
        List.of("b: 1 from 0", "a: 1 from " + HALF),
        parts(disk("a", shard(1, 0, END, 2, 90)), disk("b", shard(1, 0, HALF, 2, 99))));
  }

  @Test
  void aShardThatHasAbsorbedAnotherCountsBeforeThatOne() {
    assertEquals(
        List.of("b: 1 from 0"),
        parts(disk("a", shard(2, HALF, END, 7, 90)), disk("b", shard(1, 0, END, 2, 91))));
  }

  @Test
  void hashesThatNoDiskHasAreNamed() {
    assertEquals(
        "the hashes 80000000-ffffffff, about 50.0 % of the keys",
        plan(disk("a", shard(1, 0, HALF, 2, 90))).describeGaps());
  }

  /** The dead leader's disk shows that shard 1 has got the upper hashes later. */
  @Test
  void uncommittedVersionsLoseIfAnotherShardAndTheTimeAgree() {
    assertEquals(
        List.of("b: 1 from 0"),
        parts(
            disk("a", shard(1, 0, HALF, 2, 10), withVersion(290, shard(2, HALF, END, 2, 90))),
            disk("b", shard(1, 0, END, 2, 91))));
  }

  @Test
  void whereTheHintsDisagreeTheUserChooses() {
    KeyspaceChain parent = disk("a", withVersion(290, shard(1, 0, END, 2, 90)));
    KeyspaceChain child = disk("b", shard(5, HALF, END, 1, 95));
    var refusal = assertThrows(CommandFailedException.class, () -> plan(parent, child));
    assertEquals(ExitCode.REFUSED, refusal.exitCode());
    assertTrue(refusal.advice().contains("--prefer=a or --prefer=b"), refusal.advice());
    assertEquals(List.of("a: 1 from 0"), describe(plan(List.of("a"), parent, child)));
    assertEquals(
        List.of("a: 1 from 0", "b: 5 from " + HALF), describe(plan(List.of("b"), parent, child)));
  }

  @Test
  void aChoiceChangesNothingWhereTheOrderIsProven() {
    KeyspaceChain older = disk("a", shard(1, 0, END, 2, 90));
    KeyspaceChain newer = disk("b", shard(1, 0, END, 2, 91));
    assertEquals(List.of("b: 1 from 0"), describe(plan(List.of("a"), older, newer)));
  }

  /** Disk c has absorbed the shard, and nothing shows whose history it continues. */
  @Test
  void aFurtherDiskHidesNoFork() {
    KeyspaceChain a = committed(disk("a", shard(2, HALF, END, 2, 90)));
    KeyspaceChain b = committed(disk("b", shard(2, HALF, END, 3, 80)));
    KeyspaceChain c = committed(disk("c", shard(1, 0, END, 2, 95)));
    assertThrows(CommandFailedException.class, () -> plan(a, b, c));
    assertEquals(
        List.of("c: 1 from 0", "b: 2 from " + HALF), describe(plan(List.of("b"), a, b, c)));
    assertEquals(List.of("c: 1 from 0"), describe(plan(List.of("c"), a, b, c)));
  }

  @Test
  void aChoiceForOneShardCostsNoWritesOfAnother() {
    long quarter = END / 4;
    KeyspaceChain a = committed(disk("a", shard(1, 0, HALF, 2, 90), shard(2, HALF, END, 2, 50)));
    KeyspaceChain b =
        committed(
            disk(
                "b",
                shard(1, 0, HALF, 3, 80),
                shard(2, HALF, 3 * quarter, 2, 60),
                shard(4, 3 * quarter, END, 1, 70)));
    assertEquals(
        List.of("a: 1 from 0", "b: 2 from " + HALF, "b: 4 from " + 3 * quarter),
        describe(plan(List.of("a"), a, b)));
  }

  /** Adds the evidence that all entries of its logs are committed. */
  private static KeyspaceChain committed(KeyspaceChain disk) {
    List<ShardCopy> copies =
        DiskCopy.allOf(disk).stream()
            .map(DiskCopy::facts)
            .map(
                copy ->
                    new ShardCopy(
                        copy.shard(),
                        copy.range(),
                        new LogOutline(
                            copy.log().terms(),
                            copy.log().end(),
                            copy.log().end(),
                            List.of(),
                            false),
                        copy.version(),
                        ShardCopy.CommittedVersion.exactly(copy.version())))
            .toList();
    return disk(
        disk.manifest().id(),
        0,
        disk.contents().keyspace(),
        new SalvageEvidence(copies, List.of(), Map.of()));
  }

  @Test
  void ofTwoKeyspacesWithOneNameThatWithTheHigherVersionsCounts() {
    RestorePlan plan =
        plan(disk("a", "10", shard(7, 0, END, 2, 90)), disk("b", "9", shard(1, 0, END, 2, 900)));
    assertEquals(List.of("b"), plan.ids());
  }

  @Test
  void aDiskWithoutShardsDoesNotTellWhetherItsKeyspaceIsTheLast() {
    CutShard whole = shard(1, 0, END, 2, 90);
    var refusal =
        assertThrows(
            CommandFailedException.class, () -> plan(disk("a", "10"), disk("b", "9", whole)));
    assertTrue(refusal.advice().endsWith("the oldest first: {9=[b], 10=[a]}"), refusal.advice());
  }

  @Test
  void eachRowIsTakenFromOneDisk() {
    RestorePlan plan =
        plan(disk("a", shard(1, 0, END, 2, 90)), disk("b", shard(5, HALF, END, 1, 95)));
    for (BackupRow row : FixedCut.randomRows(20)) {
      boolean isUpper = PartitionKey.hash(row.key()) < 0;
      assertEquals(
          List.of(isUpper, !isUpper),
          plan.sources().stream().map(source -> plan.rowsOf(source).test(row)).toList());
    }
  }

  @Test
  void theNodeIsToldOfAFutureDateUnlessTheUserCallsItWrong() {
    long tomorrow = System.currentTimeMillis() + 86_400_000;
    RestorePlan plan = plan(disk("a", "0", tomorrow, shard(1, 0, END, 2, 90)));
    assertEquals(tomorrow, sentDate(plan));
    assertTrue(sentDate(plan, "--wrong-date") < System.currentTimeMillis());
  }

  private static long sentDate(RestorePlan plan, String... flags) {
    return CommandLine.populateCommand(new RestoreOptions.OfBackup(), flags)
        .plain(plan.keyspace(), Optional.empty())
        .body(plan)
        .atMillis();
  }

  /** Its last version and the time of its last write are its index. */
  private static CutShard shard(long id, long from, long to, long term, long index) {
    return new CutShard(Long.toString(id), "7", from, to, term, index, index, index, 0);
  }

  private static CutShard withVersion(long version, CutShard of) {
    return new CutShard(
        of.id(),
        of.node(),
        of.from(),
        of.to(),
        of.term(),
        of.index(),
        version,
        of.stampMillis(),
        0);
  }

  private static KeyspaceChain disk(String id, CutShard... shards) {
    return disk(id, "0", shards);
  }

  private static KeyspaceChain disk(String id, String keyspaceId, CutShard... shards) {
    return disk(id, keyspaceId, 0, shards);
  }

  private static KeyspaceChain disk(
      String id, String keyspaceId, long atMillis, CutShard... shards) {
    var keyspace =
        new CutKeyspace(
            "default", keyspaceId, "raft", "memory", 3, 2, 0, 0, "keys", 0, List.of(shards));
    return disk(id, atMillis, keyspace, SalvageEvidence.NONE);
  }

  private static KeyspaceChain disk(
      String id, long atMillis, CutKeyspace keyspace, SalvageEvidence evidence) {
    var contents =
        new Manifest.Contents(
            keyspace, 0, "0", List.of(), Manifest.Chain.WHOLE, List.of(), evidence);
    var manifest =
        new Manifest(
            1,
            id,
            Manifest.SALVAGE,
            "1",
            FixedCut.CLUSTER,
            atMillis,
            0,
            List.of(contents),
            List.of(),
            true,
            Map.of(),
            Manifest.Disk.NONE);
    var folder =
        new BackupFolder(null, Optional.empty(), BackupName.of(FixedCut.CLUSTER, 0).withId(id));
    var point = new RestorePoint(folder, null, "", false, Optional.of(manifest), Optional.empty());
    return new KeyspaceChain("default", List.of(point), contents.rows());
  }

  private static List<String> parts(KeyspaceChain... disks) {
    return describe(plan(disks));
  }

  private static RestorePlan plan(KeyspaceChain... disks) {
    return plan(List.of(), disks);
  }

  private static RestorePlan plan(List<String> preferred, KeyspaceChain... disks) {
    List<RestorePoint> points = Stream.of(disks).map(disk -> disk.links().getFirst()).toList();
    List<KeyspaceChain> sources = new SalvagedKeyspaces(points, _ -> {}).sourcesOf("default");
    var choice = new DiskChoice(preferred);
    List<RestorePlan.Part> parts = choice.partsOf("default", sources);
    choice.report(_ -> {}, FixedCut.SILENT);
    return RestorePlan.of(sources.getFirst().contents().keyspace(), sources, parts);
  }

  private static List<String> describe(RestorePlan plan) {
    assertEquals(List.of(), plan.gaps());
    return plan.parts().stream()
        .map(
            part ->
                part.source().manifest().id()
                    + ": "
                    + part.shard().id()
                    + " from "
                    + part.shard().from())
        .toList();
  }
}
