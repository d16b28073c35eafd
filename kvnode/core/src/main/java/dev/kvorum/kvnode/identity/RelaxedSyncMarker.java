package dev.kvorum.kvnode.identity;

import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.log.SyncPolicy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The file {@code relaxed}: it exists while a node takes part with relaxed sync, until its log is
 * completely on disk again. It holds the machine's boot id. A node that finds it after a reboot of
 * the machine may have lost acknowledged writes and must not vote (safety rule 12): at this start
 * or any later one, whatever {@code sync} is by then.
 */
final class RelaxedSyncMarker {

  private static final String FILE = "relaxed";
  private static final String NEXT = "relaxed.next";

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
    if (!disk.exists(FILE)) {
      return false;
    }
    try (DiskFile file = disk.open(FILE)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(bytes, 0);
      String before = new String(bytes.array(), StandardCharsets.UTF_8);
      return machineBoot.isEmpty() || !machineBoot.get().equals(before);
    }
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
    try (DiskFile file = disk.create(NEXT)) {
      byte[] boot = machineBoot.orElse("").getBytes(StandardCharsets.UTF_8);
      file.write(new ByteBuffer[] {ByteBuffer.wrap(boot)}, 0);
      file.force();
    }
    disk.rename(NEXT, FILE);
    disk.forceDirectory("");
  }

  /** To be called after the log was closed and all of it is on disk. */
  void end() throws IOException {
    disk.delete(FILE);
    disk.forceDirectory("");
  }
}
