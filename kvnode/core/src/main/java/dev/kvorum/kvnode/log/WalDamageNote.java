package dev.kvorum.kvnode.log;

import java.io.IOException;
import java.util.Optional;

/**
 * The file {@code wal/damaged}: the log looks whole, but another file has shown that it may be old.
 */
public final class WalDamageNote {

  private static final String PATH = Wal.DIRECTORY + "/damaged";

  private WalDamageNote() {}

  /** Each later start finds the log damaged. */
  public static void write(Disk disk, String proof) throws IOException {
    AtomicFile.write(disk, PATH, proof);
    disk.forceDirectory(Wal.DIRECTORY);
  }

  static void check(Disk disk) throws IOException {
    Optional<String> proof = new AtomicFile(disk, PATH).read();
    if (proof.isPresent()) {
      throw WalDamagedException.missing(PATH + " says: " + proof.get());
    }
  }

  static void delete(Disk disk) throws IOException {
    if (disk.exists(PATH)) {
      disk.delete(PATH);
    }
  }
}
