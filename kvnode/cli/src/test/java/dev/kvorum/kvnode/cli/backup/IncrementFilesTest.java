package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Chains of increments are written, chosen by time, damaged and deleted. */
class IncrementFilesTest {
  private static final long MINUTE = 60_000;
  private static final Instant FULL = Instant.ofEpochMilli(FixedCut.AT);

  private final MemoryTarget target = new MemoryTarget();
  private BackupRepository repository = new BackupRepository("memory", target, Optional.empty());
  private final List<Manifest> points = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachPointHasTheKeysOfItsMoment(boolean isEncrypted) throws Exception {
    if (isEncrypted) {
      repository =
          new BackupRepository(
              "memory", target, BackupKey.of(Map.of("KV_BACKUP_KEY", "5f".repeat(32))));
    }
    writeChain();

    assertEquals(List.of("a=1", "b=1", "c=1"), rows(points.get(0).id()));
    assertEquals(List.of("a=2", "c=1", "d=1"), rows(points.get(1).id()));
    assertEquals(List.of("b=2", "c=1", "d=1"), rows("latest"));
    assertEquals(1, Points.backups(repository).size());
    assertEquals(3, chain("latest").checked(FixedCut.SILENT).rows());
  }

  /** Record a new one with {@code -Dgolden.record=true} only for a new format. */
  @Test
  void aStoredChainOfFormatTwoIsRead() throws Exception {
    Path stored = Path.of("src/test/resources/backup/format-2");
    repository = new BackupRepository("stored", new FolderTarget(stored), Optional.empty());
    if (Boolean.getBoolean("golden.record") && !Files.exists(stored)) {
      writeChain();
    }

    assertEquals(List.of("b=2", "c=1", "d=1"), rows("latest"));
  }

  @Test
  void noDamagedOrMissingFileOfAChainPasses() throws Exception {
    writeChain();
    String newest = points.getLast().id();
    for (String path : List.copyOf(target.files.keySet())) {
      if (path.endsWith(BackupFolder.VERIFIED)
          || path.endsWith(newest + "/" + BackupFolder.MANIFEST)) {
        continue;
      }
      byte[] whole = target.files.remove(path);
      assertThrows(DamagedBackupException.class, () -> rows(newest), path);
      byte[] changed = whole.clone();
      changed[whole.length / 2] ^= 1;
      target.files.put(path, changed);
      assertThrows(DamagedBackupException.class, () -> rows(newest), path);
      target.files.put(path, whole);
    }
  }

  @Test
  void aMissingBackupIsNotReplacedByAnOlderOne() throws Exception {
    writeChain();
    cut(-60, List.of()).backUp(repository);
    Points.delete(repository, points.getFirst().id());

    for (String id : List.of("latest", before(FULL.plusSeconds(100).toString()))) {
      assertEquals(
          points.getFirst().id(),
          assertThrows(DamagedBackupException.class, () -> chain(id)).name().id());
    }
  }

  @Test
  void theIncrementsOfADeletedOldestBackupGoAtTheNextRun() throws Exception {
    writeChain();
    Manifest next = cut(60, List.of()).backUp(repository);
    Points.delete(repository, points.getFirst().id());

    repository.keep(5, Optional.empty(), next, FixedCut.SILENT);

    assertEquals(1, Points.all(repository).size());
  }

  @Test
  void aKeyspaceWithoutIncrementsComesFromTheirBackupOrFails() throws Exception {
    Manifest base = backUpUsers(0);
    BackupFolder chosen = Points.find(repository, increment(1, Manifest.Chain.WHOLE).id());
    backUpUsers(-60);
    Callable<String> source =
        () -> Points.at(repository, chosen).requireChainOf("users").manifest().id();

    Points.find(repository, base.id()).markDamaged();
    assertEquals(base.id(), source.call());

    Points.delete(repository, base.id());
    assertEquals(base.id(), assertThrows(DamagedBackupException.class, source::call).name().id());
  }

  @Test
  void withoutIdsAKeyspaceWhoseSettingsDoNotFitIsAnotherOne() throws Exception {
    new FixedCut(FixedCut.CLUSTER, FixedCut.AT, "carts", List.of(), RowChecksum.ZERO)
        .backUp(repository);
    increment(1, Manifest.Chain.WHOLE); // it leaves a leaderless "carts" out
    List<String> said = new ArrayList<>();
    KeyspaceSources latest = new PointChoice(repository.catalog(), said::add).latest("");

    assertThrows(CommandFailedException.class, () -> latest.requireChainOf("carts"));
    assertTrue(said.toString().contains("may have been dropped or replaced"), said::toString);
  }

  private Manifest backUpUsers(int minute) throws Exception {
    return new FixedCut(
            FixedCut.CLUSTER, FixedCut.AT + minute * MINUTE, "users", List.of(), RowChecksum.ZERO)
        .backUp(repository);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void noSearchPassesOverIncrementsBehindABrokenLink(int depth, @TempDir Path root)
      throws Exception {
    repository = new BackupRepository("folder", new FolderTarget(root), Optional.empty());
    writeChain();
    unmount(root, Path.of(Points.find(repository, "latest").name().path("")).subpath(0, depth));

    assertNamesLink(() -> Points.find(repository, "latest"));
    assertNamesLink(() -> before(FULL.plusSeconds(600).toString()));
  }

  @Test
  void aBackupBehindABrokenLinkConcernsOnlyTheTimesUpToTheNextOne(@TempDir Path root)
      throws Exception {
    repository = new BackupRepository("folder", new FolderTarget(root), Optional.empty());
    for (int minute = 0; minute < 3; minute++) {
      points.add(cut(minute, List.of()).backUp(repository));
    }
    unmount(root, Path.of(FixedCut.CLUSTER, points.get(1).id()));

    assertEquals(points.get(0).id(), before(FULL.plusSeconds(30).toString()));
    assertNamesLink(() -> before(FULL.plusSeconds(90).toString()));
    assertEquals(points.get(2).id(), before(FULL.plusSeconds(150).toString()));
  }

  private static void unmount(Path root, Path folder) throws IOException {
    Files.move(root.resolve(folder), root.resolve("unmounted"));
    Files.createSymbolicLink(root.resolve(folder), root.resolve("disk"));
  }

  private static void assertNamesLink(Executable search) {
    var refusal = assertThrows(CommandFailedException.class, search);
    assertTrue(refusal.getMessage().contains("symbolic link"), refusal::getMessage);
  }

  @Test
  void aLinkOfAnotherChainIsRefusedBeforeAnyRow() throws Exception {
    writeChain();
    Manifest wrong =
        increment(3, new Manifest.Chain(points.getFirst().id(), 3, 6, 0), row("a", "3"));

    var refusal = assertThrows(DamagedBackupException.class, () -> chain(wrong.id()));

    assertTrue(refusal.getMessage().contains("doesn't follow that of " + points.getFirst().id()));
  }

  @Test
  void aLostManifestIsPassedOverAndStaysKnown() throws Exception {
    writeChain();
    BackupName lost = Points.find(repository, "latest").name();
    target.files.remove(lost.path(BackupFolder.MANIFEST));
    List<String> said = new ArrayList<>();

    assertEquals(
        points.get(1).id(),
        new PointChoice(repository.catalog(), said::add).latest("").chosen().id());
    repository.noteDamage(repository.catalog(), FixedCut.CLUSTER, said::add);

    assertEquals(
        List.of(
            "increment %s is damaged, so an earlier point is taken: increment %s, which is 1m older"
                .formatted(lost.id(), points.get(1).id())),
        said);
    assertEquals(
        List.of(lost),
        new BackupRepository("memory", target, Optional.empty())
            .catalog()
            .damaged(FixedCut.CLUSTER));
  }

  @Test
  void anUnfinishedIncrementIsNoPoint() throws Exception {
    writeChain();
    BackupName last = Points.find(repository, "latest").name();
    for (String file : List.of(BackupFolder.VERIFIED, BackupFolder.MANIFEST)) {
      target.files.remove(last.path(file));
      assertEquals(points.get(1).id(), Points.find(repository, "latest").name().id());
      assertEquals(points.get(1).id(), before(FULL.plusSeconds(600).toString()));
    }
  }

  @Test
  void aRunThatEndsAtAnyWriteLeavesThePointBefore() throws Exception {
    writeChain();
    var chain = new Manifest.Chain(points.getLast().id(), 3, 6, 2);
    for (int writes = 0; writes < 3; writes++) {
      target.changesLeft = writes;
      assertThrows(IOException.class, () -> increment(3, chain, row("e", "1")));
      assertEquals(List.of("b=2", "c=1", "d=1"), rows("latest"));
    }
    target.changesLeft = Integer.MAX_VALUE;

    repository.keep(
        2, Optional.empty(), cut(25 * 60, List.of()).backUp(repository), FixedCut.SILENT);
    assertEquals(
        List.of(),
        repository.catalog().unfinishedIncrements(FixedCut.CLUSTER, "", BackupTarget.END));
  }

  @Test
  void aKeyspaceOfABackupBeforeTheLastOfAllKeyspacesStaysDropped() throws Exception {
    new FixedCut(FixedCut.CLUSTER, FixedCut.AT - MINUTE, "dropped", List.of(), RowChecksum.ZERO)
        .backUp(repository);
    Manifest all = cut(0, List.of()).backUp(repository);
    BackupFolder last = Points.find(repository, all.id());
    assertEquals("dropped", Points.at(repository, last).requireChainOf("dropped").keyspace());

    target.files.compute(
        last.name().path(BackupFolder.MANIFEST),
        (_, text) ->
            new String(text, UTF_8)
                .replace("\"allKeyspaces\" : false", "\"allKeyspaces\" : true")
                .getBytes(UTF_8));
    target.files.remove(last.name().path(BackupFolder.VERIFIED));
    assertThrows(
        CommandFailedException.class, () -> Points.at(repository, last).requireChainOf("dropped"));
  }

  @Test
  void theListOfSeveralClustersHasTheNewestIncrementOfEach() throws Exception {
    writeChain();
    new FixedCut(new UUID(3, 4).toString(), FixedCut.AT, "default", List.of(), RowChecksum.ZERO)
        .backUp(repository);

    var refusal =
        assertThrows(CommandFailedException.class, () -> Points.choice(repository).latest(""));
    assertTrue(
        refusal.advice().contains(FixedCut.CLUSTER + ", up to " + points.getLast().id()),
        refusal::advice);
  }

  @Test
  void aTimeNeverTakesThePointOfAnotherCluster() throws Exception {
    writeChain();
    String own = new UUID(3, 4).toString();
    Manifest first =
        new FixedCut(own, FixedCut.AT + 10 * MINUTE, "default", List.of(), RowChecksum.ZERO)
            .backUp(repository);
    PointChoice finder = Points.choice(repository);

    assertEquals(
        first.id(), finder.before(FULL.plusSeconds(700).toString(), "", () -> own).chosen().id());
    var refusal =
        assertThrows(
            CommandFailedException.class,
            () -> finder.before(FULL.plusSeconds(100).toString(), "", () -> own));
    assertTrue(
        refusal.advice().contains(points.get(1).id() + " of cluster " + FixedCut.CLUSTER),
        refusal::advice);
  }

  @Test
  void aTimeTakesTheLastPointThatWasCompleteBeforeIt() throws Exception {
    writeChain();

    assertEquals(points.get(0).id(), before(FULL.plusSeconds(60).toString()));
    for (String time :
        List.of(
            "2026-12-26T01:54:21Z",
            "2026-12-26 02:55+01:00",
            "2026-12-26T01:55:00,123456789+00:00",
            "2026-12-25 20:54:21 -0500",
            "2026-12-26 01:55:00.5 utc")) {
      assertEquals(points.get(1).id(), before(time), time);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "2026-12-26T01:55:00, USAGE, takes a time with its zone",
    "14:03, USAGE, takes a time with its zone",
    "2026-02-30T00:00Z, USAGE, takes a time with its zone",
    "2026-12-26T01:53:20Z, NOT_FOUND, no verified backup from before",
    "2999-01-01T00:00Z, USAGE, is in the future"
  })
  void aWrongTimeSaysWhatThereIs(String time, ExitCode code, String words) throws Exception {
    writeChain();

    var refusal = assertThrows(CommandFailedException.class, () -> before(time));

    assertEquals(code, refusal.exitCode());
    assertTrue(refusal.getMessage().contains(words), refusal::getMessage);
    assertTrue(
        refusal.advice().contains("from 2026-12-26T01:53:20Z to 2026-12-26T01:55:20Z"),
        refusal::advice);
  }

  @Test
  void incrementsGoWithTheirBackupAndNoSooner() throws Exception {
    writeChain();
    Manifest next = cut(10, List.of()).backUp(repository);

    repository.keep(2, Optional.empty(), next, FixedCut.SILENT);
    assertEquals(4, Points.all(repository).size());

    repository.keep(1, Optional.empty(), next, FixedCut.SILENT);
    assertEquals(
        List.of(),
        target.files.keySet().stream().filter(path -> !path.contains(next.id())).toList());
  }

  private void writeChain() throws Exception {
    points.add(cut(0, List.of(row("a", "1"), row("b", "1"), row("c", "1"))).backUp(repository));
    points.add(
        increment(
            1,
            new Manifest.Chain(points.get(0).id(), 1, 0, 0),
            row("d", "1"),
            row("a", "2"),
            deletion("b")));
    points.add(
        increment(
            2,
            new Manifest.Chain(points.get(1).id(), 2, 3, 0),
            deletion("a"),
            row("b", "2"),
            row("b", "2")));
  }

  private static FixedCut cut(int minute, List<BackupRow> rows) {
    return new FixedCut(
        FixedCut.CLUSTER, FixedCut.AT + minute * MINUTE, "default", rows, RowChecksum.ZERO);
  }

  private Manifest increment(int minute, Manifest.Chain chain, BackupRow... rows) throws Exception {
    return new VerifiedBackupWriter(repository, "1.2.3", 1_000, FixedCut.SILENT)
        .makeIncrement(
            cut(minute, List.of(rows)),
            Points.backups(repository).getFirst().name(),
            Map.of("default", chain));
  }

  private static BackupRow row(String key, String value) {
    return new BackupRow(key.getBytes(UTF_8), value.getBytes(UTF_8), 7, StoredValue.NEVER);
  }

  private static BackupRow deletion(String key) {
    return BackupRow.deletion(key.getBytes(UTF_8));
  }

  private String before(String time) throws Exception {
    return Points.choice(repository).before(time, "", () -> "").chosen().id();
  }

  private KeyspaceChain chain(String id) throws Exception {
    return Points.at(repository, Points.find(repository, id)).requireChainOf("default");
  }

  private List<String> rows(String id) throws Exception {
    List<String> texts = new ArrayList<>();
    chain(id)
        .read(
            rows ->
                rows.forEach(
                    row ->
                        texts.add(
                            new String(row.key(), UTF_8) + "=" + new String(row.value(), UTF_8))));
    return texts.stream().sorted().toList();
  }
}
