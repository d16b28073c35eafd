package dev.kvorum.kvnode.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.read.ShardView;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.shard.replica.WriteHold.Purpose;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The views that a node keeps, and their pages. */
class PinnedViewsTest {

  private static final long CUT = 8;
  private static final long OTHER = 16;

  private final FakeClock clock = new FakeClock();
  private boolean isDiskShort;
  private final PinnedViews views = new PinnedViews(clock, Runnable::run, _ -> isDiskShort);
  private final Engine engine = new MemoryStore().open(1);
  private final KeyValueMachine machine = ScriptedLog.machine(engine);
  private final ScriptedLog log = new ScriptedLog(machine);

  @Test
  void aViewThatNobodyAsksForIsClosed() {
    ShardViewPager unconfirmed = pages();
    views.add(1, backup(CUT, 1), unconfirmed);
    pass(2_000);
    assertEquals(Optional.empty(), unconfirmed.read(0, 1));
    ShardViewPager confirmed = pages();
    views.add(1, backup(OTHER, 1), confirmed);
    views.renew(OTHER);
    pass(59_000);
    views.renew(OTHER);
    pass(59_000);
    assertTrue(confirmed.read(0, 1).isPresent());
    pass(1_000);
    assertEquals(Optional.empty(), confirmed.read(0, 1));
  }

  @Test
  void anOldViewOfAStandbyEndsWhenDiskSpaceIsShort() {
    views.add(1, backup(OTHER, 1), pages());
    views.renew(OTHER);
    views.add(1, new CutRequest.Hold(CUT, 1, 0, Purpose.STANDBY), pages());
    views.renew(CUT);
    pass(31_000);
    assertTrue(views.find(CUT, 1).isPresent());
    views.add(1, new CutRequest.Hold(800, 1, 0, Purpose.STANDBY), pages());
    views.renew(800);
    isDiskShort = true;
    pass(1);
    assertEquals(Optional.empty(), views.find(CUT, 1));
    assertTrue(views.find(800, 1).isPresent(), "that of a quick round");
    assertTrue(views.find(OTHER, 1).isPresent(), "that of a backup");
  }

  @Test
  void aShardHasOneViewWhichOnlyALaterAttemptReplaces() {
    ShardViewPager first = pages();
    assertTrue(views.add(1, backup(CUT + 2, 1), first));
    assertFalse(views.add(1, backup(OTHER, 1), pages()));
    assertFalse(views.add(1, backup(CUT + 1, 1), pages()), "an earlier attempt that comes late");
    assertTrue(views.add(1, backup(OTHER, 2), pages()));
    assertTrue(views.add(1, backup(CUT + 3, 1), pages()));
    assertEquals(Optional.empty(), first.read(0, 1));
    views.release(CUT + 2);
    assertTrue(views.find(CUT + 3, 1).isPresent());
  }

  @Test
  void sixSnapshotsOfEachNodeFitBesideABackup() {
    for (int cut = 1; cut <= 7; cut++) {
      assertEquals(
          cut < 7, views.add(1, new CutRequest.Hold(100L * cut, 1, 0, Purpose.SNAPSHOT), pages()));
    }
    assertTrue(views.add(1, backup(CUT, 1), pages()));
    assertTrue(views.add(2, new CutRequest.Hold(800, 1, 0, Purpose.SNAPSHOT), pages()));
    views.renew(100);
    pass(15_000);
    assertEquals(Optional.empty(), views.find(100, 1));
  }

  @Test
  void aViewWithPreparedWritesGivesNoPageUntilItIsToldTheCommits() {
    var attempt = new AttemptId(1, 2, 3, 4, 1);
    log.apply(new TransactionStep.Prepare(attempt, List.of(ScriptedLog.put("a", "v")), 0, true));

    try (ShardViewPager pages = pages()) {
      assertEquals(Optional.empty(), pages.read(0, 1));
      pages.setCommits(Map.of());
      assertEquals(List.of(), pages.read(0, 1).orElseThrow().rows());
    }
  }

  @Test
  void pagesComeInTurnAndTheLastOneHasTheSumOfAll() {
    List.of("c", "a", "b").forEach(key -> log.apply(ScriptedLog.put(key, "v")));
    try (ShardViewPager pages = pages()) {
      log.apply(ScriptedLog.put("after the view", "v"));
      assertEquals(Optional.empty(), pages.read(1, 1), "out of turn");
      List<BackupRow> rows = new ArrayList<>();
      RowPage page = null;
      for (int number = 0; number < 3; number++) {
        page = RowPage.decode(pages.read(number, 1).orElseThrow().encode());
        assertEquals(page.sum(), pages.read(number, 1).orElseThrow().sum(), "a repeat");
        assertEquals(number < 2, page.more());
        rows.addAll(page.rows());
      }
      assertEquals(
          List.of("a", "b", "c"), rows.stream().map(row -> new String(row.key())).toList());
      assertEquals(RowChecksum.of(rows.reversed()), page.sum());
    }
  }

  /** The value is from Python's hashlib, by the rule in docs/internals/formats.md. */
  @Test
  void theSumOfRowsIsThisNumber() {
    var rows =
        List.of(
            new BackupRow(ScriptedLog.bytes("a"), ScriptedLog.bytes("1"), 7, StoredValue.NEVER),
            new BackupRow(new byte[] {-1}, new byte[] {0, 1}, 8, 1_798_250_000_000L));
    assertEquals(
        "f4f393e6335eefab54b4fa4b8a147ef520cbdf8fabeb54b4c87e1b73dc5e6077",
        RowChecksum.of(rows).hex());
  }

  @Test
  void requestsAndRepliesAreReadAsTheyWereWritten() {
    var attempt = new AttemptId(1, 2, 3, -4, 1);
    var decisions =
        new CutReply.Decisions(Map.of(attempt, new Tickets(new TreeMap<>(Map.of(-5, 6L)))));
    for (CutRequest request :
        List.of(
            new CutRequest.FindLeader(1, Purpose.BACKUP),
            new CutRequest.FindLeader(1, Purpose.SNAPSHOT),
            new CutRequest.Hold(-1, 2, 3, Purpose.BACKUP),
            new CutRequest.Hold(-1, 2, 3, Purpose.SNAPSHOT),
            new CutRequest.GetDecisions(-1, 2, List.of(attempt)),
            new CutRequest.SetCommits(-1, 2, decisions),
            new CutRequest.Confirm(-1, 2, 3),
            new CutRequest.ReadPage(-1, 2, 3, 4, true, PageQuery.ALL_KEYS),
            new CutRequest.ReadPage(
                -1, 2, 3, 4, true, PageQuery.of(PageQuery.Content.RETRY_RECORDS)),
            new CutRequest.Hold(-1, 2, 3, Purpose.STANDBY),
            new CutRequest.ReadPage(
                -1,
                2,
                3,
                4,
                true,
                new PageQuery(
                    PageQuery.Content.KEYS, List.of(new WatchPosition(HashRange.ALL, 5, 6)))),
            new CutRequest.Hold(-1, 2, 3, Purpose.INCREMENT),
            new CutRequest.Renew(-1),
            new CutRequest.Release(-1))) {
      assertEquals(request, CutRequest.decode(request.encode()));
    }
    for (CutReply reply :
        List.of(
            new CutReply.Done(),
            new CutReply.NotLeader(OptionalLong.of(-1)),
            new CutReply.Held(new CutShard("1", "2", 3, 4, 5, 6, 7, 8, 0), true, List.of()),
            new CutReply.Held(new CutShard("1", "2", 3, 4, 5, 6, 7, 8, 0), false, List.of(attempt)),
            new CutReply.Held(new CutShard("1", "2", 3, 4, 5, 6, 7, 8, -9), true, List.of(attempt)),
            new CutReply.HistoryGone(),
            decisions,
            new CutReply.Confirmed(1),
            new CutReply.InUse(),
            new CutReply.Gone(),
            new CutReply.Failed("why"))) {
      assertEquals(reply, CutReply.decode(reply.encode()));
    }
  }

  private static CutRequest.Hold backup(long cut, long shard) {
    return new CutRequest.Hold(cut, shard, 0, Purpose.BACKUP);
  }

  private ShardViewPager pages() {
    return new ShardViewPager(
        ShardView.of(machine).orElseThrow(), new ShardView.Selection(HashRange.ALL, 0));
  }

  private void pass(long millis) {
    clock.passMillis(millis);
    views.tick(clock.nanos());
  }
}
