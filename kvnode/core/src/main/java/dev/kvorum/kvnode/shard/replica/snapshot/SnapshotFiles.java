package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.log.DataFiles;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The snapshot files of one replica, below {@code snapshots/}: their names, and when they are
 * deleted. Files are held and deleted on the replica thread, and written in the background.
 */
public final class SnapshotFiles {

  static final String DIRECTORY = "snapshots";
  private static final String PART = ".part";
  private static final String INCOMING = ".incoming";
  private static final String WHOLE = ".snap";

  /** The owner in a file's name; see {@link #prefix}. */
  private static final Pattern OWNED = Pattern.compile("r(\\d{1,19})-");

  private final Disk disk;
  private final long replica;

  /**
   * Files that are being written, received or installed, by name without suffix, with the number of
   * their users.
   */
  private final Map<String, Integer> held = new HashMap<>();

  public SnapshotFiles(Disk disk, long replica) {
    this.disk = disk;
    this.replica = replica;
  }

  Disk disk() {
    return disk;
  }

  static String path(String name) {
    return DIRECTORY + "/" + name;
  }

  /** The name of a complete snapshot at a position. */
  String nameOf(LogPosition logPosition) {
    return stem(logPosition) + WHOLE;
  }

  /**
   * The name of a snapshot at a position while it is being received. It differs from that of a
   * snapshot written here, which may be at the same position.
   */
  String incoming(LogPosition logPosition) {
    return stem(logPosition) + INCOMING;
  }

  /** Keeps the files at this position until each hold is released. */
  void hold(LogPosition logPosition) {
    held.merge(stem(logPosition), 1, Integer::sum);
  }

  public void release(LogPosition logPosition) {
    held.computeIfPresent(stem(logPosition), (_, holders) -> holders == 1 ? null : holders - 1);
  }

  /** Writes a durable snapshot of a view, closes the view, and returns the file's name. */
  String write(SnapshotMark mark, View view, CancellationCheck between) throws IOException {
    String part = stem(mark.position()) + PART;
    try (view;
        DiskFile file = disk.create(path(part))) {
      SnapshotWriter.write(file, mark, view, between);
    } catch (IOException | EngineException e) {
      disk.delete(path(part)); // at once: others may wait for the space
      throw e;
    }
    return finish(part, mark.position());
  }

  /** Durably gives a complete, forced file the name of the snapshot at a position. */
  String finish(String part, LogPosition logPosition) throws IOException {
    String name = nameOf(logPosition);
    disk.rename(path(part), path(name));
    disk.forceDirectory(DIRECTORY);
    return name;
  }

  /**
   * Deletes every file of this replica except the one with its state and those that are held.
   *
   * @param steps frees the space of large files
   */
  public void keepOnly(LogBase.State state, Executor steps) {
    String kept = state instanceof LogBase.State.InSnapshot(String file) ? file : "";
    try {
      for (String other : list(disk)) {
        if (other.startsWith(prefix()) && !other.equals(kept) && !held.containsKey(stemOf(other))) {
          disk.deleteInSteps(path(other), steps);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("snapshots of replica " + replica + " can't be cleaned", e);
    }
  }

  /** Deletes the files of all replicas except those to keep. */
  public static void keepOnly(ReplicaContext context, LongPredicate kept) {
    Disk disk = context.disk();
    Executor steps = context::freeSpace;
    try {
      for (String name : list(disk)) {
        Matcher owned = OWNED.matcher(name);
        if (owned.lookingAt() && !kept.test(Long.parseLong(owned.group(1)))) {
          disk.deleteInSteps(path(name), steps);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("snapshots without an owner can't be deleted", e);
    }
  }

  /**
   * Replaces an engine's content by that of a snapshot.
   *
   * @param progress is told about each mebibyte how far the file is read, and the bytes since its
   *     last call
   * @throws EngineException with damage if the file is missing or damaged
   */
  public void restore(
      String name,
      Engine engine,
      CancellationCheck between,
      ObjLongConsumer<ByteProgress> progress) {
    try (var file = disk.open(path(name))) {
      var reader = new SnapshotReader(file, between);
      if (!nameOf(reader.mark().position()).equals(name)) {
        throw new IOException("it holds the state at " + reader.mark().position());
      }
      reader.reportTo(progress);
      engine.restore(reader, reader.mark().position().index());
    } catch (IOException | UncheckedIOException e) {
      String why = e instanceof NoSuchFileException ? "the file is gone" : e.getMessage();
      throw new EngineException(
          EngineException.Reason.DAMAGED, "%s can't be restored: %s".formatted(path(name), why), e);
    }
  }

  private static List<String> list(Disk disk) throws IOException {
    return disk.list(DIRECTORY).stream().filter(DataFiles.SNAPSHOTS::includes).toList();
  }

  private String stem(LogPosition logPosition) {
    return prefix() + logPosition.index() + "-" + logPosition.term();
  }

  private static String stemOf(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('.')));
  }

  private String prefix() {
    return "r" + replica + "-";
  }
}
