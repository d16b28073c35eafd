package dev.kvorum.kvnode.sim.world;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A machine's whole disk at one moment, as a snapshot of its volume has it.
 *
 * @param node the id on the disk
 * @param takenAt in true time
 */
public record DiskImage(long node, long takenAt, SimDisk files, EngineFiles engines) {

  /** With the saved map of an earlier or a later image of the same node. */
  public DiskImage withMapOf(DiskImage other) {
    return withFilesOf(other, "map.");
  }

  /** With the boot counter and the running times of another image of the same node. */
  public DiskImage withIdentityOf(DiskImage other) {
    return withFilesOf(other, "node.json");
  }

  private DiskImage withFilesOf(DiskImage other, String prefix) {
    SimDisk mixed = files.copy(node);
    mixed.takeFiles(other.files, path -> path.startsWith(prefix));
    return new DiskImage(node, takenAt, mixed, engines);
  }

  /** Makes a real data directory of it. */
  public void writeTo(Path data) throws IOException {
    for (String path : files.paths()) {
      Files.createDirectories(data.resolve(path).getParent());
      Files.write(data.resolve(path), files.bytes(path));
    }
    engines.writeTo(data.resolve("shards"));
  }
}
