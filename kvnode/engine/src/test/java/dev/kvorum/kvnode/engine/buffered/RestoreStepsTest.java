package dev.kvorum.kvnode.engine.buffered;

import static dev.kvorum.kvnode.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.ForeignFiles;
import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.KeptFiles;
import dev.kvorum.kvnode.engine.disk.LargeFiles;
import dev.kvorum.kvnode.engine.disk.Trash;
import dev.kvorum.kvnode.engine.leveldb.LevelDbUnderTest;
import dev.kvorum.kvnode.engine.lmdb.LmdbTables;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Crashes after each step of a restore or drop. The next start must find either the old state or
 * the new one and delete the other.
 */
@ParameterizedClass
@MethodSource("libraries")
class RestoreStepsTest {

  private static final long REPLICA = 7;

  private final TableLibrary tableLibrary;
  @TempDir private Path directory;

  RestoreStepsTest(TableLibrary tableLibrary) {
    this.tableLibrary = tableLibrary;
  }

  static Stream<TableLibrary> libraries() {
    return Stream.of(new LmdbTables(), LevelDbUnderTest.within(16 << 20));
  }

  @BeforeEach
  void beginWithAnOldState() {
    try (EngineStore store = open();
        Engine engine = store.open(REPLICA)) {
      engine.apply(new Batch(3).put(bytes("old"), bytes("1")).put(bytes("key"), bytes("1")));
    }
  }

  @Test
  void marked() throws IOException {
    Files.createFile(directory.resolve("r7.1.void"));
    assertState(3, "key", "old");
  }

  @Test
  void directoryMade() throws IOException {
    voidDirectory();
    assertState(3, "key", "old");
  }

  @Test
  void filledButNotComplete() throws IOException {
    try (TableBuilder tableBuilder = tableLibrary.create(voidDirectory())) {
      tableBuilder.add(pairs("key", "new"));
    }
    assertState(3, "key", "old");
  }

  @Test
  void completeButStillMarked() throws IOException {
    try (TableBuilder tableBuilder = tableLibrary.create(voidDirectory())) {
      tableBuilder.add(pairs("key", "new"));
      tableBuilder.complete(new AppliedPosition(0, 9));
    }
    assertState(3, "key", "old");
  }

  @Test
  void unmarkedAndTheOldOneStillThere() throws IOException {
    restoreTo(9, "key", "new");
    deleteKeptFiles();
    assertState(9, "key", "new");
  }

  @Test
  void restoreToALowerIndexCountsToo() throws IOException {
    restoreTo(1);
    deleteKeptFiles();
    assertState(1);
  }

  @Test
  void aPartialCopyThatHasLostItsMarkClaimsNoIndex() throws IOException {
    try (EngineStore store = open();
        Engine engine = store.open(REPLICA)) {
      engine.apply(new Batch(4).put(bytes("key"), new byte[1 << 20]));
    }
    StoreDirectory store = StoreDirectory.open(directory);
    Generation source = store.currentGenerations().get(REPLICA).open(tableLibrary);
    try (var copy = new TableCopy(tableLibrary, store.next(REPLICA))) {
      assertEquals(false, copy.copySlice(source));
      copy.finish().release(); // deletes the mark too early
    }
    source.release();
    store.release();
    deleteKeptFiles();
    assertState(0, "key");
  }

  /** As a node does when its log has confirmed the newer generation. */
  private void deleteKeptFiles() throws IOException {
    open().close();
    assertEquals(true, KeptFiles.existIn(directory), "a start keeps the older generation");
    KeptFiles.deleteAll(directory);
  }

  @Test
  void oldOneHalfRemoved() throws IOException {
    restoreTo(9, "key", "new");
    Files.createFile(directory.resolve("r7.void"));
    try (Stream<Path> files = Files.list(directory.resolve("r7"))) {
      Files.delete(files.sorted().findFirst().orElseThrow());
    }
    assertState(9, "key", "new");
  }

  @Test
  void aRestoreHasNotFailedWhereTheOldStateCanNotBeMarked() throws IOException {
    try (EngineStore store = open()) {
      Engine engine = store.open(REPLICA);
      Path inTheWay =
          Files.createSymbolicLink(directory.resolve("r7.void"), Path.of("leads-nowhere"));
      engine.restore(pairs("key", "new").iterator(), 9);
      assertEquals(9, engine.durableIndex());
      Files.delete(inTheWay);
    }
    deleteKeptFiles();
    assertState(9, "key", "new");
  }

  @Test
  void aRestoreHasNotFailedWhereTheOldStateCanNotBeRemoved() throws IOException {
    try (EngineStore store = open()) {
      Engine engine = store.open(REPLICA);
      Path inTheWay = Files.createDirectory(directory.resolve("r7.void"));
      Files.createFile(inTheWay.resolve("file"));
      engine.restore(pairs("key", "new").iterator(), 9);
      assertEquals(9, engine.durableIndex());
      Files.delete(inTheWay.resolve("file"));
    }
    assertState(9, "key", "new");
  }

  @Test
  void droppedWithItsFilesStillThere() throws IOException {
    Files.createFile(directory.resolve("r7.void"));
    try (EngineStore store = open()) {
      assertEquals(Set.of(), store.replicas());
      assertEquals(0, store.open(REPLICA).appliedIndex());
    }
  }

  @Test
  void replicaDroppedUnderAViewAndMadeAnewIsAnother() {
    try (EngineStore store = open()) {
      Engine engine = store.open(REPLICA);
      View view = engine.view();
      engine.close();
      store.drop(REPLICA);
      Engine again = store.open(REPLICA);
      again.apply(new Batch(1).put(bytes("again"), bytes("1")));
      assertEquals(List.of("key", "old"), keys(view));
      view.close();
    }
    assertState(1, "again");
  }

  @Test
  @Timeout(300)
  void aLargeReplicaGivesUpItsNameAtOnceAndItsSpaceLater() throws Exception {
    grow(directory.resolve("r7"));
    var mayDelete = new CompletableFuture<Void>();
    Trash.DELETIONS.execute(mayDelete::join);
    try (EngineStore store = open()) {
      store.open(REPLICA).close();
      store.drop(REPLICA);
      store.open(REPLICA).apply(new Batch(1).put(bytes("again"), bytes("1")));
      assertEquals(1, entries().stream().filter(name -> name.endsWith(".trash")).count());
    } finally {
      mayDelete.complete(null);
    }
    open().close();
    awaitEntries("LOCK", "r7");
    assertState(1, "again");
  }

  @Test
  @Timeout(300)
  void aStartFreesWhatWasLeftOfALargeReplica() throws Exception {
    grow(Files.createDirectory(directory.resolve(UUID.randomUUID() + ".trash")));
    open().close();
    awaitEntries("LOCK", "r7");
    assertState(3, "key", "old");
  }

  private static void grow(Path table) throws IOException {
    try (var file = new RandomAccessFile(table.resolve("LOG.old").toFile(), "rw")) {
      file.setLength(10 * LargeFiles.STEP_BYTES);
    }
  }

  private void awaitEntries(String... names) throws IOException, InterruptedException {
    while (!entries().equals(Set.of(names))) {
      Thread.sleep(10);
    }
  }

  @Test
  void filesOfOthersStayAndAreNoReplica(@TempDir Path outside) throws IOException {
    var foreign = new ForeignFiles(outside.resolve("elsewhere"));
    restoreTo(9, "key", "new");
    foreign.replaceByLink(directory.resolve("r7.1"), outside.resolve("other disk"));
    foreign.plantBelow(directory);
    try (EngineStore store = open()) {
      store.open(REPLICA).restore(pairs("key").iterator(), 10);
      grow(directory.resolve("r7.2"));
      foreign.plantIn(directory.resolve("r7.2"));
    }
    try (EngineStore store = open()) {
      store.drop(REPLICA);
    }
    KeptFiles.deleteAll(directory);

    try (EngineStore store = open()) {
      assertEquals(Set.of(), store.replicas());
      assertEquals(List.of("LOCK"), foreign.othersBelow(directory));
      assertEquals(0, store.open(REPLICA).appliedIndex());
    }
    foreign.assertUntouched();
  }

  @Test
  void theNativeCodeThatAKilledProcessHasUnpackedGoesWithItsReplica() throws IOException {
    restoreTo(9, "key", "new");
    for (String generation : List.of("r7", "r7.1")) {
      Path unpacked = Files.createDirectory(directory.resolve(generation + "/kvorum-lmdb-123"));
      Files.createFile(unpacked.resolve("lmdbjava-native-library-456.so"));
    }
    try (EngineStore store = open()) {
      store.drop(REPLICA);
    }
    KeptFiles.deleteAll(directory);
    open().close();
    assertEquals(Set.of("LOCK"), entries());
  }

  @Test
  void restoresLeaveOneDirectory() throws IOException {
    try (EngineStore store = open()) {
      Engine engine = store.open(REPLICA);
      for (long index = 4; index < 10; index++) {
        engine.restore(pairs("key").iterator(), index);
      }
    }
    assertEquals(Set.of("LOCK", "r7.6"), entries());
  }

  @Test
  void filesAreNotOpenedTwice() {
    EngineStore store = open();
    View view = store.open(REPLICA).view();
    store.close();
    EngineException refusal = assertThrows(EngineException.class, this::open);
    assertEquals(true, refusal.getMessage().contains("in use already"), refusal.getMessage());
    assertEquals(List.of("key", "old"), keys(view));
    view.close();
    open().close();
  }

  private Path voidDirectory() throws IOException {
    Files.createFile(directory.resolve("r7.1.void"));
    return Files.createDirectory(directory.resolve("r7.1"));
  }

  private BufferedStore open() {
    return BufferedStore.open(
        directory, tableLibrary, MemoryShare.of(1 << 20), Thread.ofPlatform().factory());
  }

  private void restoreTo(long index, String... keys) {
    StoreDirectory storeDirectory = StoreDirectory.open(directory);
    storeDirectory.next(REPLICA).make(tableLibrary, pairs(keys).iterator(), index);
    storeDirectory.release();
  }

  private void assertState(long index, String... keys) {
    for (int start = 0;
        start < 2;
        start++) { // the second start finds the result of the first one's cleanup
      try (EngineStore store = open();
          Engine engine = store.open(REPLICA);
          View view = engine.view()) {
        assertEquals(index, engine.appliedIndex());
        assertEquals(index, engine.durableIndex());
        assertEquals(List.of(keys), keys(view));
        assertEquals(2, entriesNow().size(), () -> entriesNow().toString());
      }
    }
  }

  private Set<String> entriesNow() {
    try {
      return entries();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private Set<String> entries() throws IOException {
    Directories.force(directory);
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).collect(Collectors.toSet());
    }
  }

  private static List<KeyValue> pairs(String... keys) {
    return Arrays.stream(keys).map(key -> new KeyValue(bytes(key), bytes("2"))).toList();
  }

  private static List<String> keys(View view) {
    List<String> keys = new ArrayList<>();
    try (Cursor cursor = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      cursor.forEachRemaining(pair -> keys.add(new String(pair.key())));
    }
    return keys;
  }
}
