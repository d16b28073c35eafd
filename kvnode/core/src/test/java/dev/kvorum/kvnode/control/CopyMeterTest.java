package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress.Kind;
import dev.kvorum.kvnode.text.ProgressText;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyMeterTest {

  private final CopyMeter meter = new CopyMeter(7);

  @Test
  void theTimeLeftIsThatOfAllCopiesOfAKindAtTheirLastRate() {
    assertEquals(
        List.of("1: 0 B done, 1000.0 MiB to go", "2: 0 B done, 1000.0 MiB to go"),
        at(0, copy(Kind.BACKUP, 1, 0, 1000), copy(Kind.BACKUP, 2, 0, 1000)));
    assertEquals(
        List.of(
            "1: 500.0 MiB done, 500.0 MiB to go, about 30 s left",
            "2: 0 B done, 1000.0 MiB to go, about 30 s left"),
        at(10, copy(Kind.BACKUP, 1, 500, 1000), copy(Kind.BACKUP, 2, 0, 1000)));
    assertEquals(
        List.of("2: 25.0 MiB done, 975.0 MiB to go, about 20 min left"),
        at(40, copy(Kind.BACKUP, 2, 25, 1000)));
  }

  @Test
  void aSnapshotHasItsOwnTimeAndIsAPartOfTheRebuild() {
    at(0, copy(Kind.INSTALLATION, 1, 0, 1000), copy(Kind.INSTALLATION, 2, 0, 1000));
    assertEquals(
        List.of(
            "1: 500.0 MiB done, 500.0 MiB to go, about 10 s left",
            "2: 0 B done, 1000.0 MiB to go",
            "1: 750.0 MiB done, 250.0 MiB to go, about 30 s left",
            "2: 500.0 MiB done, 500.0 MiB to go, about 30 s left"),
        at(10, copy(Kind.INSTALLATION, 1, 500, 1000), copy(Kind.INSTALLATION, 2, 0, 1000)));
    assertEquals(
        List.of(
            "2: 500.0 MiB done, 500.0 MiB to go, about 20 s left",
            "1: 1000.0 MiB done",
            "2: 750.0 MiB done, 250.0 MiB to go, about 7 s left"),
        at(20, copy(Kind.INSTALLATION, 2, 500, 1000)));
  }

  @Test
  void aRebuildKeepsWhatWasInstalledOverAPauseAndForgetsWhatWasDropped() {
    at(0, copy(Kind.INSTALLATION, 1, 10, 100), copy(Kind.SNAPSHOT, 2, 90, 100));
    assertEquals(List.of("1: 100.0 MiB done"), at(1));
    List<String> later = at(2, copy(Kind.SNAPSHOT, 3, 0, 100));
    assertEquals(
        List.of("1: 100.0 MiB done", "3: 0 B done, 100.0 MiB to go"),
        later.subList(1, later.size()));
    at(20);
    assertEquals(2, at(21, copy(Kind.SNAPSHOT, 4, 0, 100)).size(), "this is another rebuild");
  }

  @Test
  void aSnapshotThatTurnsOutSmallerIsNotCountedTwice() {
    at(0, copy(Kind.SNAPSHOT, 1, 900, 1000));
    assertEquals(
        "1: 400.0 MiB done, 400.0 MiB to go", at(1, copy(Kind.INSTALLATION, 1, 0, 800)).getLast());
  }

  @Test
  void aCopyThatStandsStillHasNoTimeLeft() {
    at(0, copy(Kind.BACKUP, 1, 0, 100));
    at(10, copy(Kind.BACKUP, 1, 50, 100));
    at(20, copy(Kind.BACKUP, 1, 50, 100));
    assertEquals(
        List.of("1: 50.0 MiB done, 50.0 MiB to go"), at(45, copy(Kind.BACKUP, 1, 50, 100)));
  }

  @Test
  void whatAReshardingHasDoneStaysUntilAllOfItHasEnded() {
    at(0, copy(Kind.RESHARDING, 1, 90, 100), copy(Kind.RESHARDING, 2, 0, 100));
    assertEquals(
        List.of("1: 90.0 MiB done", "2: 50.0 MiB done, 50.0 MiB to go, about 5 s left"),
        at(5, copy(Kind.RESHARDING, 2, 50, 100)));
    assertEquals(List.of(), at(6));
    assertEquals(List.of("2: 0 B done, 100.0 MiB to go"), at(7, copy(Kind.RESHARDING, 2, 0, 100)));
  }

  @Test
  void smallCopiesAreNotReported() {
    assertEquals(List.of(), at(0, copy(Kind.BACKUP, 1, 1, 10)));
    assertEquals(2, at(1, copy(Kind.BACKUP, 1, 1, 10), copy(Kind.BACKUP, 2, 1, 10)).size());
  }

  @Test
  void aReportIsReadAsItWasWritten() throws Exception {
    var report = new CopyReport(7, copy(Kind.RESTORE, 1, 2, 3), 4);
    assertEquals(report, MetaJson.decode(MetaJson.encode(report), CopyReport.class));
  }

  private static CopyProgress copy(Kind kind, long shard, long doneMebibytes, long allMebibytes) {
    return new CopyProgress(kind, shard, new ByteProgress(doneMebibytes << 20, allMebibytes << 20));
  }

  private List<String> at(int second, CopyProgress... running) {
    return meter.report(List.of(running), Duration.ofSeconds(second).toNanos()).stream()
        .map(
            each ->
                each.copy().shard()
                    + ": "
                    + ProgressText.of(
                        each.copy().bytes().doneBytes(),
                        each.copy().bytes().leftBytes(),
                        each.millisLeft()))
        .toList();
  }
}
