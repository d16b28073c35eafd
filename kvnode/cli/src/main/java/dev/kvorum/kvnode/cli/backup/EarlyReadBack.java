package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.RowChecksum;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Reads the parts of a backup back while later ones are still written. It takes one at a time, as
 * the writer needs most of the heap. A part that fails, or that still waits when this is closed, is
 * left to the verification of the whole backup, which reads it and reports what is wrong.
 */
final class EarlyReadBack implements AutoCloseable {

  /** With more shards in a keyspace, the writer's pages may leave no heap for another part. */
  private static final int SHARDS_MAX = 32;

  private final BackupFolder folder;
  private final PrintStream err;
  private final boolean hasRoom;
  private final Workers worker = new Workers("read-back", 1);
  private final Map<Manifest.Part, RowChecksum> sums = new ConcurrentHashMap<>();

  /** Printed only if the backup was written: a backup that fails deletes its parts. */
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  EarlyReadBack(BackupFolder folder, Cut cut, PrintStream err) {
    this.err = err;
    this.folder = folder;
    hasRoom = cut.keyspaces().stream().allMatch(each -> each.shards().size() <= SHARDS_MAX);
  }

  /** The target has stored this part. */
  void add(Manifest.Part part) {
    if (hasRoom) {
      var _ =
          worker.start(
              () -> {
                read(part);
                return part;
              });
    }
  }

  private void read(Manifest.Part part) {
    try {
      sums.put(part, BackupReader.unpack(folder, part, folder.read(part), _ -> {}));
    } catch (IOException | DamagedBackupException e) {
      failures.add("will read " + part.name() + " again, as reading it failed: " + e.getMessage());
    }
  }

  /**
   * The sums of the parts that were read, and that the target still has: somebody may have taken
   * the folder for an abandoned one meanwhile.
   */
  Map<Manifest.Part, RowChecksum> sums() {
    failures.forEach(err::println);
    try {
      Set<String> stored = sums.isEmpty() ? Set.of() : Set.copyOf(folder.ownFiles());
      sums.keySet().removeIf(part -> !stored.contains(folder.name().path(part.name())));
      return sums;
    } catch (IOException e) {
      err.println("will read all parts again, as listing them failed: " + e.getMessage());
      return Map.of();
    }
  }

  @Override
  public void close() {
    worker.close();
  }
}
