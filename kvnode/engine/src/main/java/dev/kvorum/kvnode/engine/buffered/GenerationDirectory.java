package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.EngineFileNames;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import dev.kvorum.kvnode.engine.disk.KeptFiles;
import dev.kvorum.kvnode.engine.disk.LargeFiles;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import dev.kvorum.kvnode.engine.disk.Trash;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/** The directory of one generation of a replica, from its creation to its deletion. */
final class GenerationDirectory {

  private static final StepSize FILL_BYTES =
      new StepSize("bytes restored into a table", 1 << 20, 32);

  private final StoreDirectory storeDirectory;
  private final ReplicaName name;
  private final Path path;

  GenerationDirectory(StoreDirectory storeDirectory, ReplicaName name) {
    this.storeDirectory = storeDirectory;
    this.name = name;
    path = storeDirectory.root().resolve(name.toString());
  }

  ReplicaName name() {
    return name;
  }

  /**
   * Creates a table with these pairs.
   *
   * <p>The order makes this safe in a crash: the directory is marked void before it exists, and the
   * mark is removed only when the whole table is on the disk.
   */
  void make(TableLibrary tableLibrary, Iterator<KeyValue> pairs, long appliedIndex) {
    makeVoid(tableLibrary, pairs, appliedIndex);
    try {
      markValid();
    } catch (IOException e) {
      throw abandoned(FileErrors.of("making " + this, e));
    }
  }

  /** Creates a table that no start opens before {@link #markValid}. */
  void makeVoid(TableLibrary tableLibrary, Iterator<KeyValue> pairs, long appliedIndex) {
    try {
      markVoid();
      Files.createDirectory(path, Directories.CLOSED_TO_OTHERS);
      try (TableBuilder tableBuilder = tableLibrary.create(path)) {
        fill(tableBuilder, pairs);
        tableBuilder.complete(new AppliedPosition(0, appliedIndex));
      }
      Directories.force(storeDirectory.root());
    } catch (IOException e) {
      throw abandoned(FileErrors.of("making " + this, e));
    } catch (RuntimeException e) {
      throw abandoned(e);
    }
  }

  void markValid() throws IOException {
    Files.delete(mark());
    Directories.force(storeDirectory.root());
  }

  /**
   * Opens the table that was just made, and deletes it if that fails: the next start would prefer
   * it to the generation that stays in use.
   */
  Generation openNew(TableLibrary tableLibrary) {
    try {
      return open(tableLibrary);
    } catch (RuntimeException e) {
      throw abandoned(e);
    }
  }

  Generation open(TableLibrary tableLibrary) {
    storeDirectory.acquire();
    try {
      return new Generation(this, tableLibrary.open(path));
    } catch (RuntimeException e) {
      storeDirectory.release();
      throw e;
    }
  }

  /** Called when the table was closed. */
  void tableClosed() {
    storeDirectory.release();
  }

  /** Marks the directory as void: no start opens it. Its files stay while they have readers. */
  void markVoid() {
    try {
      if (isValid()) {
        Files.createFile(mark());
      }
      Directories.force(storeDirectory.root());
    } catch (IOException e) {
      throw FileErrors.of("dropping " + this, e);
    }
  }

  /**
   * A directory that has only the files of others is void too. It is what remains of a deleted
   * replica, whose mark is gone.
   */
  boolean isValid() {
    return !Files.exists(mark())
        && (EngineFileNames.REPLICA.existIn(path) || EngineFileNames.REPLICA.areAloneIn(path));
  }

  /** Whether {@link #delete} takes several steps. */
  boolean isLarge() {
    File[] files = path.toFile().listFiles();
    return files != null
        && Arrays.stream(files).mapToLong(File::length).sum() > LargeFiles.STEP_BYTES;
  }

  /** Turns its files into {@link KeptFiles}. */
  void keepFiles() throws IOException {
    for (Path file : EngineFileNames.REPLICA.list(path)) {
      if (!String.valueOf(file.getFileName()).startsWith(EngineFileNames.UNPACKED_PREFIX)) {
        KeptFiles.link(storeDirectory.root(), file); // durable before the old name goes
        Files.delete(file);
      }
    }
  }

  /** Deletes the directory first and its void mark last. */
  void delete() {
    try {
      EngineFileNames.REPLICA.delete(path);
      Directories.force(storeDirectory.root());
      Files.deleteIfExists(mark());
    } catch (IOException e) {
      throw FileErrors.of("removing " + this, e);
    }
  }

  /** Like {@link #delete}, but the space of a large one becomes free afterwards. */
  void deleteWithoutWaiting() {
    try {
      if (isLarge() && EngineFileNames.REPLICA.areAloneIn(path)) {
        Trash.take(path);
      }
    } catch (IOException e) {
      throw FileErrors.of("removing " + this, e);
    }
    delete();
  }

  @Override
  public String toString() {
    return "replica " + name.replica() + " in " + path;
  }

  private static void fill(TableBuilder tableBuilder, Iterator<KeyValue> pairs) {
    while (pairs.hasNext()) {
      List<KeyValue> part = new ArrayList<>();
      for (long bytes = 0; bytes < FILL_BYTES.get() && pairs.hasNext(); ) {
        KeyValue pair = pairs.next();
        part.add(pair);
        bytes += pair.key().length + pair.value().length;
      }
      tableBuilder.add(part);
    }
  }

  /**
   * Marks the directory as void again, because the caller gets an error. Otherwise the process
   * could die during the deletion, and the next start would take the remaining files for the newest
   * state.
   */
  private RuntimeException abandoned(RuntimeException why) {
    try {
      markVoid();
      delete();
    } catch (RuntimeException e) {
      why.addSuppressed(e);
    }
    return why;
  }

  private Path mark() {
    return path.resolveSibling(name + EngineFileNames.VOID_SUFFIX);
  }
}
