package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import org.iq80.leveldb.Logger;
import org.iq80.leveldb.env.DbLock;
import org.iq80.leveldb.env.Env;
import org.iq80.leveldb.env.File;
import org.iq80.leveldb.env.NoOpLogger;
import org.iq80.leveldb.env.RandomInputFile;
import org.iq80.leveldb.env.SequentialFile;
import org.iq80.leveldb.env.WritableFile;
import org.iq80.leveldb.fileenv.EnvImpl;
import org.iq80.leveldb.fileenv.MmapLimiter;
import org.iq80.leveldb.util.Slice;

/**
 * The file system for LevelDB. The library reads files without memory maps; {@link SyncedFile}
 * writes them.
 */
final class SyncedFiles implements Env {

  /** What the owner of a database adds to its files. */
  interface Hooks {
    /** The library repeats a refused deletion after its next compaction. */
    default boolean mayDelete() {
      return true;
    }

    /** A file was forced, closed, renamed or deleted. */
    default void changed(File name) {}

    default WritableFile written(File name, WritableFile file) {
      return file;
    }

    default RandomInputFile read(File name, RandomInputFile file) {
      return file;
    }
  }

  private final Hooks hooks;

  /** The library's own implementation, with memory maps disabled. */
  private final Env reads = EnvImpl.createEnv(MmapLimiter.newLimiter(0));

  SyncedFiles() {
    this(new Hooks() {});
  }

  SyncedFiles(Hooks hooks) {
    this.hooks = hooks;
  }

  @Override
  public long nowMicros() {
    return reads.nowMicros();
  }

  @Override
  public File toFile(String name) {
    return new SyncedPath(reads.toFile(name), hooks);
  }

  @Override
  public File createTempDir(String prefix) {
    return new SyncedPath(reads.createTempDir(prefix), hooks);
  }

  @Override
  public SequentialFile newSequentialFile(File file) throws IOException {
    return reads.newSequentialFile(SyncedPath.plain(file));
  }

  @Override
  public RandomInputFile newRandomAccessFile(File file) throws IOException {
    return hooks.read(file, reads.newRandomAccessFile(SyncedPath.plain(file)));
  }

  @Override
  public WritableFile newWritableFile(File file) throws IOException {
    return hooks.written(
        file, SyncedFile.create(Path.of(file.getPath()), () -> hooks.changed(file)));
  }

  @Override
  public WritableFile newAppendableFile(File file) throws IOException {
    return SyncedFile.append(Path.of(file.getPath()), () -> hooks.changed(file));
  }

  @Override
  public void writeStringToFileSync(File file, String content) throws IOException {
    try (WritableFile written = newWritableFile(file)) {
      written.append(new Slice(content.getBytes(StandardCharsets.UTF_8)));
    }
  }

  @Override
  public String readFileToString(File file) throws IOException {
    return reads.readFileToString(SyncedPath.plain(file));
  }

  /** Drops the library's log of compactions; errors are exceptions. */
  @Override
  public Logger newLogger(File file) {
    return new NoOpLogger();
  }

  /**
   * Locks nothing: the store has locked its directory, and {@link ReopeningTable} opens a database
   * twice.
   */
  @Override
  public DbLock tryLock(File file) {
    return new DbLock() {
      @Override
      public boolean isValid() {
        return true;
      }

      @Override
      public void release() {}
    };
  }

  static void forceDirectoryOf(Path file) throws IOException {
    Directories.force(Objects.requireNonNull(file.toAbsolutePath().getParent()));
  }
}
