package dev.kvorum.kvnode.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.ForeignFiles;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DamagedStoreTest {

  private static final List<String> FILES = List.of("LOCK", "r1/data.mdb", "r2.1/data.mdb");

  @TempDir private Path folder;
  private Path shards;
  private Path store;
  private ForeignFiles foreign;

  @BeforeEach
  void fill() throws IOException {
    shards = folder.resolve("shards");
    store = shards.resolve("lmdb");
    for (String file : FILES) {
      Files.createDirectories(store.resolve(file).getParent());
      Files.createFile(store.resolve(file));
    }
    foreign = new ForeignFiles(folder.resolve("elsewhere"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"alone", "among others", "behind a link"})
  void onlyItsOwnFilesAreSetAsideAndDeleted(String where) throws IOException {
    boolean isLinked = where.equals("behind a link");
    if (isLinked) {
      foreign.replaceByLink(store, folder.resolve("other disk"));
    }
    if (!where.equals("alone")) {
      foreign.plantBelow(shards);
    }

    Path aside = new DamagedStore(store).setAside();

    assertEquals((isLinked ? store : shards).resolve("lmdb.damaged"), aside);
    assertAllAreIn(aside);
    assertThrows(FileAlreadyExistsException.class, new DamagedStore(store)::setAside);

    foreign.plantBelow(aside);
    new DamagedStore(store).delete();

    assertEquals(List.of(), foreign.othersBelow(shards));
    foreign.assertUntouched();
  }

  @Test
  void anInterruptedMoveIsCompletedBeforeTheStoreOpens() throws IOException {
    foreign.plantIn(store);
    Path obstacle = Files.createSymbolicLink(store.resolve("r2"), Path.of("unmounted"));
    assertThrows(IOException.class, new DamagedStore(store)::setAside);
    Files.delete(obstacle);

    try (var stores = new EngineStores(shards, (_, _, _) -> new MemoryStore())) {
      var _ = stores.of(EngineKind.LMDB);
    }

    assertAllAreIn(shards.resolve("lmdb.damaged"));
    foreign.assertUntouched();
  }

  private void assertAllAreIn(Path aside) throws IOException {
    assertEquals(
        FILES.stream().map(file -> shards.relativize(aside) + "/" + file).toList(),
        foreign.othersBelow(shards));
  }
}
