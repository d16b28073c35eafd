package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups are written, read back and damaged. */
class BackupFilesTest {

  private static final Path STORED = Path.of("src/test/resources/backup");

  private static final List<BackupRow> ODD_ROWS =
      List.of(
          new BackupRow(new byte[] {0}, new byte[0], 1, StoredValue.NEVER),
          new BackupRow(
              "a\"\\\n".getBytes(),
              "gr\u00fcn \ud83d\ude00\u2028".getBytes(),
              1L << 52,
              FixedCut.AT + 5),
          new BackupRow(
              new byte[] {(byte) 0xed, (byte) 0xa0, (byte) 0x80}, new byte[] {0, -1}, 3, 0),
          new BackupRow(
              new byte[] {-1}, new byte[] {(byte) 0xc0, (byte) 0x80}, 4, StoredValue.NEVER));

  private final MemoryTarget target = new MemoryTarget();

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rowsOfAnyBytesComeBackInKeyOrder(boolean isEncrypted) throws Exception {
    BackupRepository repository = repository(isEncrypted);
    FixedCut.of(ODD_ROWS).backUp(repository);
    assertEquals(texts(ODD_ROWS), texts(rows(Points.find(repository, "latest"))));
    assertEquals(
        isEncrypted, !new String(target.files.get(path("manifest.json"))).contains("rocksdb"));
  }

  /** Record new ones with {@code -Dgolden.record=true} only for a new format. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoredBackupOfFormatOneIsRead(boolean isEncrypted) throws Exception {
    Path stored = STORED.resolve(isEncrypted ? "format-1-encrypted" : "format-1");
    var repository = new BackupRepository("stored", new FolderTarget(stored), key(isEncrypted));
    if (Boolean.getBoolean("golden.record") && !Files.exists(stored)) {
      FixedCut.of(ODD_ROWS).backUp(repository);
    }
    assertEquals(texts(ODD_ROWS), texts(rows(Points.find(repository, "latest"))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damageToAPartIsNamed(boolean isEncrypted) throws Exception {
    BackupRepository repository = repository(isEncrypted);
    FixedCut.of(FixedCut.randomRows(9)).backUp(repository);
    String second = path("default/000002.ndjson.gz");
    byte[] whole = target.files.get(second);
    byte[] changed = whole.clone();
    changed[whole.length / 2] ^= 1;
    for (byte[] other :
        List.of(
            changed,
            Arrays.copyOf(whole, whole.length - 1),
            new byte[0],
            target.files.get(path("default/000001.ndjson.gz")))) {
      target.files.put(second, other);
      assertDamaged(repository, "default/000002.ndjson.gz has ");
    }
    target.files.remove(second);
    assertDamaged(repository, "default/000002.ndjson.gz is missing");
  }

  @Test
  void aCutWithTheDateOfAWrongClockIsRefused() {
    var cut = FixedCut.of(List.of());
    Instant at = Instant.ofEpochMilli(FixedCut.AT);
    assertEquals(cut, BackupCreate.checkDate(cut, at.plusSeconds(15 * 60)));
    for (Instant now : List.of(at.plusSeconds(16 * 60), at.minusSeconds(16 * 60))) {
      var refusal =
          assertThrows(CommandFailedException.class, () -> BackupCreate.checkDate(cut, now));
      assertTrue(
          refusal.getMessage().startsWith("the clock of the node says 2026-12-26T01:53:20Z"));
    }
  }

  @Test
  void noChangedByteOfAManifestPasses() throws Exception {
    BackupRepository repository = repository(false);
    FixedCut.of(ODD_ROWS).backUp(repository);
    byte[] whole = target.files.get(path("manifest.json"));
    for (int i = 0; i < whole.length; i++) {
      byte[] changed = whole.clone();
      changed[i] ^= 1;
      target.files.put(path("manifest.json"), changed);
      assertDamaged(repository, "manifest.json");
    }
  }

  @Test
  void aManifestNamesNoFileOutsideItsFolder() throws Exception {
    BackupRepository repository = repository(false);
    FixedCut.of(ODD_ROWS).backUp(repository);
    target.files.remove(path("verified.json"));
    target.files.compute(
        path("manifest.json"),
        (_, json) -> new String(json).replace("default/0", "../../0").getBytes());
    assertDamaged(repository, "manifest.json is no manifest");
  }

  @Test
  void aTargetThatStoresSomethingElseGivesNoVerifiedBackup() {
    target.stores = (path, content) -> path.endsWith(".gz") ? new byte[content.length] : content;
    assertNotVerified(FixedCut.of(ODD_ROWS), "another SHA-256");
  }

  @Test
  void aPartThatIsDeletedAfterItWasReadBackGivesNoVerifiedBackup() {
    Runnable awaitFirstPart = earlyReadingOfFirstPart();
    target.stores =
        (path, content) -> {
          if (path.endsWith("manifest.json")) {
            awaitFirstPart.run();
            target.files.remove(path("default/000001.ndjson.gz"));
          }
          return content;
        };
    assertNotVerified(FixedCut.of(FixedCut.randomRows(9)), "000001.ndjson.gz is missing");
  }

  @Test
  void failuresOfTheEarlyReadingAreToldAndThePartsAreReadAgain() throws Exception {
    Runnable awaitFirstPart = earlyReadingOfFirstPart();
    var firstPart = new AtomicReference<byte[]>();
    target.stores =
        (path, content) -> {
          if (path.endsWith("manifest.json")) {
            awaitFirstPart.run();
            target.files.put(path("default/000001.ndjson.gz"), firstPart.get());
            target.listsFail = true;
          } else if (path.endsWith("000001.ndjson.gz")) {
            firstPart.set(content);
            return new byte[0];
          }
          return content;
        };
    var err = new ByteArrayOutputStream();
    FixedCut.of(FixedCut.randomRows(9)).backUp(repository(false), new PrintStream(err));

    assertTrue(target.files.containsKey(path("verified.json")));
    assertTrue(err.toString().contains("will read default/000001.ndjson.gz again"), err.toString());
    assertTrue(err.toString().contains("will read all parts again"), err.toString());
  }

  @Test
  void aBackupThatFailsDoesNotSayThatItWillReadPartsAgain() {
    Runnable awaitFirstPart = earlyReadingOfFirstPart();
    target.stores =
        (path, _) -> {
          if (path.endsWith("manifest.json")) {
            awaitFirstPart.run();
            throw BackupFailures.failed("the target is full", "Make room.");
          }
          return new byte[0];
        };
    var err = new ByteArrayOutputStream();
    var cut = FixedCut.of(FixedCut.randomRows(9));

    assertThrows(
        CommandFailedException.class, () -> cut.backUp(repository(false), new PrintStream(err)));
    assertFalse(err.toString().contains("will read"), err.toString());
  }

  @Test
  void rowsThatDoNotHaveTheSumOfTheNodesGiveNoVerifiedBackup() {
    var lost = RowChecksum.of(ODD_ROWS.subList(0, 1));
    assertNotVerified(
        new FixedCut(FixedCut.CLUSTER, FixedCut.AT, "default", ODD_ROWS, lost),
        "and the nodes had 6 rows");
  }

  @Test
  void aRunThatEndsAtAnyWriteLeavesNoBackupThatIsIncomplete() throws Exception {
    BackupRepository repository = repository(false);
    List<BackupRow> rows = FixedCut.randomRows(9);
    FixedCut.of(rows).backUp(repository);
    int writes = target.files.size();
    assertTrue(writes > 4, "several parts");
    for (int done = 0; done < writes; done++) {
      target.files.clear();
      target.changesLeft = done;
      assertThrows(IOException.class, () -> FixedCut.of(rows).backUp(repository));
      assertEquals(done == writes - 1 ? 1 : 0, Points.backups(repository).size());
      for (BackupFolder backup : Points.backups(repository)) {
        assertFalse(backup.point().isVerified());
        assertEquals(rows.size(), rows(backup).size());
      }
    }
  }

  @Test
  void aKeyspaceMayHaveAnyName() throws Exception {
    var repository =
        new BackupRepository("folder", new FolderTarget(folder.resolve("a/b")), Optional.empty());
    for (String name : List.of("verified", "manifest")) {
      Manifest made =
          new FixedCut(FixedCut.CLUSTER, FixedCut.AT, name, ODD_ROWS, RowChecksum.ZERO)
              .backUp(repository);
      assertTrue(Points.find(repository, made.id()).point().isVerified());
      Points.delete(repository, made.id());
    }
    try (Stream<Path> left = Files.list(folder.resolve("a/b"))) {
      assertEquals(List.of(), left.toList());
    }
  }

  @Test
  void theLatestBackupIsAVerifiedOneOfOneCluster() throws Exception {
    Path backups = folder.resolve("backups");
    Manifest made =
        FixedCut.of(ODD_ROWS)
            .backUp(new BackupRepository("", new FolderTarget(backups), key(false)));
    String in = "--in=" + backups;
    Files.deleteIfExists(
        backups.resolve(made.cluster()).resolve(made.id()).resolve("verified.json"));
    assertSays(1, "has no verified backup", "list", "--latest", in);
    assertSays(0, "is verified", "verify", made.id(), in);
    assertSays(0, made.id(), "list", "--latest", in);
    String at = Instant.ofEpochMilli(FixedCut.AT).toString();
    assertSays(0, made.id(), "list", "--since=" + at, in);
    assertSays(0, "no backup in that time", "list", "--until=" + at, in);
    assertSays(2, "is later than", "list", "--since=" + at, "--until=2020-01-01T00:00Z", in);

    String newer = "ffffffff-0000-0000-0000-000000000000/20990101T000000Z-0000";
    Files.createFile(Files.createDirectories(backups.resolve(newer)).resolve("manifest.json"));
    assertSays(2, "up to 20990101T000000Z-0000", "list", "--latest", in);
    assertSays(
        0,
        "has the newer backup 2099",
        "list",
        "--latest",
        "--cluster=" + made.cluster().substring(0, 8),
        in);
  }

  @Test
  void theVerbsSayWhatIsWrongWithAKeyOrABackup() throws Exception {
    Path backups = folder.resolve("backups");
    String id =
        FixedCut.of(ODD_ROWS)
            .backUp(new BackupRepository("", new FolderTarget(backups), key(true)))
            .id();
    String in = "--in=file://" + backups;
    String key = "--key-file=" + folder.resolve("key");
    assertSays(0, "carts (leaderless)", "list", in, key);
    assertSays(0, "is encrypted with key ", "list", in);
    assertSays(0, "is verified: 4 rows of default", "verify", id, in, key);
    assertSays(3, "Give it as --key-file", "cat", id, in);
    assertSays(
        3,
        "has the fingerprint",
        "cat",
        id,
        in,
        "--key-file=" + Files.write(folder.resolve("other"), new byte[32]));
    assertSays(
        2,
        "has no key",
        "cat",
        id,
        in,
        "--key-file=" + Files.writeString(folder.resolve("short"), "secret"));
    assertSays(1, "--keyspace takes default", "cat", id, in, key, "--keyspace=orders");
    assertSays(1, "has no backup 17", "verify", "17", in, key);
    assertSays(2, "is no place for backups", "list", "--in=ftp://host/x");
    Files.delete(backups.resolve(FixedCut.CLUSTER + "/" + id + "/default/000001.ndjson.gz"));
    assertSays(3, "Keep the older backups", "verify", id, in, key);
    assertSays(0, "damaged", "list", in, key);
    assertSays(1, "has no verified backup", "verify", "latest", in, key);
  }

  @Test
  void theLatestBackupOfSeveralClustersIsRefused() throws Exception {
    BackupRepository repository = repository(false);
    FixedCut.of(ODD_ROWS).backUp(repository);
    new FixedCut(
            new UUID(3, 4).toString(), FixedCut.AT + 9_000, "default", List.of(), RowChecksum.ZERO)
        .backUp(repository);
    assertEquals(
        ExitCode.USAGE,
        assertThrows(CommandFailedException.class, () -> Points.find(repository, "latest"))
            .exitCode());
  }

  @Test
  void aChangedManifestStaysDamaged() throws Exception {
    String id =
        FixedCut.of(ODD_ROWS)
            .backUp(new BackupRepository("", new FolderTarget(folder), Optional.empty()))
            .id();
    Path manifest = folder.resolve(FixedCut.CLUSTER + "/" + id + "/manifest.json");
    Files.writeString(manifest, Files.readString(manifest).replace("rocksdb", "memory"));
    assertSays(3, "is damaged", "verify", id, "--in=" + folder);
    assertSays(3, "is damaged", "verify", id, "--in=" + folder);
    assertSays(1, "has no verified backup", "cat", "latest", "--in=" + folder);
  }

  @Test
  void theLatestOfSeveralSalvagedDisksIsNotRestored() throws Exception {
    var repository = new BackupRepository("", new FolderTarget(folder), Optional.empty());
    var salvage = new VerifiedBackupWriter(repository, "1", 1_000, FixedCut.SILENT);
    String first = salvage.make(FixedCut.of(ODD_ROWS), Manifest.SALVAGE).id();
    salvage.make(
        new FixedCut(FixedCut.CLUSTER, FixedCut.AT + 9_000, "default", List.of(), RowChecksum.ZERO),
        Manifest.SALVAGE);
    assertSays(
        2,
        "Name all in its place: " + first,
        "restore",
        "latest",
        "--in=" + folder,
        "--admin=127.0.0.1:1");
  }

  private static void assertSays(int exitCode, String words, String... arguments) {
    var typed = new Typed();
    int code =
        typed.run(Stream.concat(Stream.of("backup"), Stream.of(arguments)).toArray(String[]::new));
    String said = typed.out() + typed.err();
    assertEquals(exitCode, code, said);
    assertTrue(said.contains(words), said);
  }

  /** Waits until the first part has been read back, which is so when the next request begins. */
  private Runnable earlyReadingOfFirstPart() {
    var reads = new Semaphore(0);
    target.request = reads::release;
    return () -> assertTrue(assertDoesNotThrow(() -> reads.tryAcquire(2, 30, TimeUnit.SECONDS)));
  }

  private void assertNotVerified(FixedCut cut, String words) {
    var failure = assertThrows(DamagedBackupException.class, () -> cut.backUp(repository(false)));
    assertTrue(failure.getMessage().contains(words), failure.getMessage());
    assertFalse(target.files.containsKey(path("verified.json")));
  }

  private static void assertDamaged(BackupRepository repository, String words) {
    var failure =
        assertThrows(
            DamagedBackupException.class, () -> rows(Points.backups(repository).getFirst()));
    assertTrue(failure.getMessage().contains(words), failure.getMessage());
  }

  private String path(String file) {
    return BackupName.ofFile(target.files.firstKey()).orElseThrow().path(file);
  }

  private BackupRepository repository(boolean isEncrypted) throws IOException {
    return new BackupRepository("memory", target, key(isEncrypted));
  }

  private Optional<BackupKey> key(boolean isEncrypted) throws IOException {
    return isEncrypted
        ? Optional.of(
            BackupKey.read(
                Files.writeString(folder.resolve("key"), "0123456789abcdef".repeat(4) + "\r\n")))
        : Optional.empty();
  }

  static List<BackupRow> rows(BackupFolder backup) throws IOException, DamagedBackupException {
    List<BackupRow> rows = new ArrayList<>();
    Manifest.Contents contents = backup.point().opened().manifest().contents("default");
    BackupReader.read(List.of(new BackupReader(backup, contents, rows::addAll)));
    return rows;
  }

  private static List<String> texts(List<BackupRow> rows) {
    return rows.stream()
        .map(
            row ->
                Arrays.toString(row.key())
                    + Arrays.toString(row.value())
                    + row.version()
                    + " "
                    + row.expiresAtMillis())
        .toList();
  }
}
