package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.meta.PartitionKey;
import dev.kvorum.kvnode.shard.machine.BackupRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Each hash is restored from the salvaged disk that has its newest keys. */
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
        RestorePlan.of(List.of(disk("a", shard(1, 0, HALF, 2, 90)))).describeGaps());
  }

  @Test
  void disksFromBeforeAndAfterAReplacementAreToldApart() {
    CutShard whole = shard(1, 0, END, 2, 90);
    var disks = List.of(disk("a", "10", whole), disk("b", "9", whole), disk("c", "10", whole));
    var refusal = assertThrows(CommandFailedException.class, () -> RestorePlan.of(disks));
    assertTrue(refusal.advice().endsWith("the oldest first: {9=[b], 10=[a, c]}"), refusal.advice());
  }

  @Test
  void eachRowIsTakenFromOneDisk() {
    RestorePlan plan =
        RestorePlan.of(
            List.of(disk("a", shard(1, 0, END, 2, 90)), disk("b", shard(5, HALF, END, 1, 95))));
    for (BackupRow row : FixedCut.randomRows(20)) {
      boolean isUpper = PartitionKey.hash(row.key()) < 0;
      assertEquals(
          List.of(!isUpper, isUpper),
          plan.sources().stream().map(source -> plan.rowsOf(source).test(row)).toList());
    }
  }

  @Test
  void theNodeIsToldOfAFutureDateUnlessTheUserCallsItWrong() {
    long tomorrow = System.currentTimeMillis() + 86_400_000;
    RestorePlan plan = RestorePlan.of(List.of(disk("a", "0", tomorrow, shard(1, 0, END, 2, 90))));
    assertEquals(tomorrow, sentDate(plan));
    assertTrue(sentDate(plan, "--wrong-date") < System.currentTimeMillis());
  }

  private static long sentDate(RestorePlan plan, String... flags) {
    return CommandLine.populateCommand(new RestoreOptions(), flags)
        .plain(plan.keyspace(), Optional.empty())
        .body(plan)
        .atMillis();
  }

  /** Its last version is its index. */
  private static CutShard shard(long id, long from, long to, long term, long index) {
    return new CutShard(Long.toString(id), "7", from, to, term, index, index, 0, 0);
  }

  private static KeyspaceChain disk(String id, CutShard... shards) {
    return disk(id, "0", shards);
  }

  private static KeyspaceChain disk(String id, String keyspaceId, CutShard... shards) {
    return disk(id, keyspaceId, 0, shards);
  }

  private static KeyspaceChain disk(
      String id, String keyspaceId, long atMillis, CutShard... shards) {
    var contents =
        new Manifest.Contents(
            new CutKeyspace(
                "default", keyspaceId, "raft", "memory", 3, 2, 0, 0, "keys", 0, List.of(shards)),
            0,
            "0",
            List.of(),
            Manifest.Chain.WHOLE);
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
            Map.of());
    var point = new RestorePoint(null, null, "", false, Optional.of(manifest), Optional.empty());
    return new KeyspaceChain("default", List.of(point), contents.rows());
  }

  private static List<String> parts(KeyspaceChain... disks) {
    RestorePlan plan = RestorePlan.of(List.of(disks));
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
