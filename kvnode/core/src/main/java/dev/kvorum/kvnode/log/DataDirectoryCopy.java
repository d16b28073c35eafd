package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.raft.LogPosition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * A copy of the data directory of a stopped node. It never writes to that one (safety rule B11).
 */
public final class DataDirectoryCopy {

  private DataDirectoryCopy() {}

  /**
   * Copies a node's state into a new folder of another directory, and returns that folder.
   *
   * @throws DataDirectoryException if it is no data directory, or its node runs
   */
  public static Path make(Path data, Path scratch) throws IOException {
    Path lock = data.resolve(DataDirectory.LOCK);
    if (!Files.isRegularFile(data.resolve("node.json"))
        && !Files.exists(data.resolve(MirroredFile.copyOf("node.json")))) {
      throw new DataDirectoryException(
          data + " has no node.json: name the data directory of a node");
    }
    Path source = data.toRealPath();
    if (realPath(scratch).startsWith(source)) {
      throw new DataDirectoryException(
          "the scratch directory must not be in " + data + ", which stays as it is");
    }
    try (FileChannel channel =
            FileChannel.open(
                Files.exists(lock) ? lock : source.resolve("node.json"), StandardOpenOption.READ);
        FileLock held = channel.tryLock(0, Long.MAX_VALUE, true)) {
      if (held == null) {
        throw new DataDirectoryException("the node of " + data + " runs: stop it first");
      }
      Path copy = Files.createTempDirectory(Files.createDirectories(scratch), "salvage-");
      try {
        copy(source, copy, "");
        return copy;
      } catch (IOException e) {
        Directories.delete(copy);
        throw e;
      }
    }
  }

  /**
   * Opens the log of a copy although it has lost an end.
   *
   * @param report is called only in that case
   */
  public static Wal openLog(
      Disk copy, ToLongFunction<RecoveredReplica> indexInEngine, Consumer<String> report)
      throws IOException {
    try {
      return Wal.open(copy, WalOptions.DEFAULTS);
    } catch (WalDamagedException e) {
      e.damage().ifPresent(damage -> report.accept("writes may be missing, as " + damage));
      copy.delete(WalBounds.PATH);
      WalDamageNote.delete(copy);
      followEngines(copy, indexInEngine);
      return Wal.open(copy, WalOptions.DEFAULTS);
    }
  }

  /** An engine may have entries that the log has lost. That log then begins after them. */
  private static void followEngines(Disk copy, ToLongFunction<RecoveredReplica> indexInEngine)
      throws IOException {
    try (Wal wal = Wal.open(copy, WalOptions.DEFAULTS)) {
      for (RecoveredReplica log : wal.recovered()) {
        long index = indexInEngine.applyAsLong(log);
        if (index > log.lastIndex()) {
          var base =
              new LogBase(
                  log.base().shard(),
                  new LogPosition(index, log.termAt(index)),
                  log.base().membership(),
                  LogBase.State.IN_ENGINE);
          wal.append(WalAppend.rebase(log.replica(), base, () -> {}));
        }
      }
      while (wal.hasWaiting()) {
        if (wal.doWork(0) == 0) {
          throw new IOException("the scratch directory is full");
        }
      }
    }
  }

  /** Of a path whose last folders may not exist yet. */
  private static Path realPath(Path path) throws IOException {
    Path whole = path.toAbsolutePath().normalize();
    Path existing = whole;
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    return existing.toRealPath().resolve(existing.relativize(whole));
  }

  /**
   * Follows links: a link in the copy would lead its writes to the original.
   *
   * @param prefix the path of the folder below the data directory
   */
  private static void copy(Path from, Path to, String prefix) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(from)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (!DataFiles.STATE.includes(prefix + name)) {
          continue;
        }
        if (Files.isDirectory(entry)) {
          copy(entry, Files.createDirectory(to.resolve(name)), prefix + name + "/");
        } else {
          try (InputStream in = Files.newInputStream(entry)) {
            Files.copy(in, to.resolve(name)); // without the mode, which may be read-only
          }
        }
      }
    }
  }
}
