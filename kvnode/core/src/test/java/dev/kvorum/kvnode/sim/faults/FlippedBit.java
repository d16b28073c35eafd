package dev.kvorum.kvnode.sim.faults;

import dev.kvorum.kvnode.log.SyncedEnd;
import dev.kvorum.kvnode.log.WalDamagedException;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A flipped bit in the part of a log that is marked as synced. The node must refuse to start with
 * it, as the damaged data may be acknowledged (safety rule 9).
 */
public record FlippedBit(SimDisk disk, String file, long bit) {

  private static final String LOG = "wal";

  /** Chooses a bit, but doesn't flip it yet; empty if no part of the log is marked as synced. */
  public static Optional<FlippedBit> choose(SimDisk disk, SplittableRandom random) {
    try {
      List<FlippedBit> candidates = new ArrayList<>();
      for (String name : disk.list(LOG)) {
        String path = LOG + "/" + name;
        long end = name.endsWith(".seg") ? SyncedEnd.of(disk, path) : 0;
        if (end > SyncedEnd.BEGIN) {
          long bit = random.nextLong(Byte.SIZE * (long) SyncedEnd.BEGIN, Byte.SIZE * end);
          candidates.add(new FlippedBit(disk, path, bit));
        }
      }
      return candidates.isEmpty()
          ? Optional.empty()
          : Optional.of(candidates.get(random.nextInt(candidates.size())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Flips the bit, or flips it back. */
  public void flip() {
    disk.flipBit(file, bit);
  }

  /** Whether a refusal names the file, and an offset that isn't behind the damage. */
  public boolean isNamedBy(WalDamagedException refusal) {
    String[] words = refusal.getMessage().split(file + " at offset ", 2);
    return words.length == 2 && Long.parseLong(words[1].split("\\D", 2)[0]) <= bit / Byte.SIZE;
  }
}
