package dev.kvorum.kvnode.identity;

import dev.kvorum.kvnode.log.AtomicFile;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.SyncPolicy;
import java.io.IOException;
import java.util.Optional;

/**
 * The file {@code relaxed}: it exists while a node takes part with relaxed sync, until its log is
 * completely on disk again. It holds the machine's boot id. A node that finds it after a reboot of
 * the machine may have lost acknowledged writes and must not vote (safety rule 12): at this start
 * or any later one, whatever {@code sync} is by then.
 */
final class RelaxedSyncMarker {

  private static final String FILE = "relaxed";

  private final Disk disk;
  private final Optional<String> machineBoot;

  /**
   * @param machineBoot the machine's boot id, if it has one
   */
  RelaxedSyncMarker(Disk disk, Optional<String> machineBoot) {
    this.disk = disk;
    this.machineBoot = machineBoot;
  }

  /**
   * Whether the machine may have stopped before the whole log was on disk; without a boot id this
   * is assumed.
   */
  boolean mayHaveLostWrites() throws IOException {
    Optional<String> before = new AtomicFile(disk, FILE).read();
    return before.isPresent() && !before.equals(machineBoot);
  }

  /**
   * To be called after the log was recovered, which syncs all of it, and before anything is
   * appended.
   */
  void begin(SyncPolicy sync) throws IOException {
    if (!sync.relaxed()) {
      end();
      return;
    }
    new AtomicFile(disk, FILE).replace(machineBoot.orElse(""));
  }

  /** To be called after the log was closed and all of it is on disk. */
  void end() throws IOException {
    disk.delete(FILE);
    disk.forceDirectory("");
  }
}
