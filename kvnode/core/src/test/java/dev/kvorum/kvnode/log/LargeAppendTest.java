package dev.kvorum.kvnode.log;

import static dev.kvorum.kvnode.log.Appends.begin;
import static dev.kvorum.kvnode.log.Appends.commands;
import static dev.kvorum.kvnode.log.Appends.drain;
import static dev.kvorum.kvnode.log.Appends.entries;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The appends that a replica collects during a force can be much larger than the writer's buffer.
 */
class LargeAppendTest {

  private static final Runnable NOTHING = () -> {};
  private static final WalOptions SMALL_BUFFER =
      new WalOptions(1 << 20, 4 << 10, 1 << 10, 0, SyncPolicy.ALWAYS);

  /** Each entry is a record of its own. */
  private static final List<Entry> SIX = commands(1, 6, 1, EntryChunks.RECORD_BYTES_MAX.get());

  /** More than the number of writes that an append needs. */
  private static final int WRITES_MAX = 20;

  @Test
  void itIsWrittenInPiecesOfWhichAKilledProcessLeavesTheFirstOnes() throws IOException {
    Set<Long> left = new TreeSet<>();
    for (int writes = 0; writes < WRITES_MAX; writes++) {
      var disk = new SimDisk(writes);
      boolean acknowledged = append(disk, writes);
      disk.kill();
      left.add(sound(disk, acknowledged));
    }
    assertEquals(Set.of(0L, 1L, 2L, 3L, 4L, 5L, 6L), left);
  }

  /**
   * The pieces may reach the disk in any order, and only the first one has a mark (safety rule 9).
   */
  @Test
  void ofPiecesThatWereNotForcedAPowerCutLeavesAnyPrefixAndNoDamage() throws IOException {
    cutPower(2 * WRITES_MAX);
  }

  @Test
  @Tag("slow")
  void ofPiecesThatWereNotForcedManyPowerCutsLeaveAnyPrefixAndNoDamage() throws IOException {
    cutPower(300);
  }

  private static void cutPower(int seeds) throws IOException {
    for (int seed = 0; seed < seeds; seed++) {
      var disk = new SimDisk(seed);
      boolean acknowledged = append(disk, seed % WRITES_MAX);
      disk.crash();
      sound(disk, acknowledged);
    }
  }

  /**
   * Appends on a disk that fails after {@code writes} writes; returns whether the append was
   * acknowledged.
   */
  private static boolean append(SimDisk disk, int writes) throws IOException {
    Wal wal = begun(disk);
    var done = new ArrayList<Boolean>();
    wal.append(entries(1, SIX, () -> done.add(true)));
    disk.faults().failWriteAfter(writes);
    try {
      drain(wal);
    } catch (WalFailedException e) {
      // the process ends
    }
    disk.faults().failWriteAfter(-1);
    return !done.isEmpty();
  }

  /**
   * Opens the log and checks that its entries are a prefix of the written ones; returns their
   * number.
   */
  private static long sound(SimDisk disk, boolean acknowledged) throws IOException {
    Wal wal = Wal.open(disk, SMALL_BUFFER);
    long last = wal.recovered().getFirst().lastIndex();
    List<Entry> found = wal.read(1, 1, Long.MAX_VALUE);
    assertEquals(last, found.size());
    for (int i = 0; i < last; i++) {
      assertEquals(SIX.get(i).position(), found.get(i).position());
      assertArrayEquals(SIX.get(i).data(), found.get(i).data());
    }
    assertTrue(!acknowledged || last == SIX.size(), "acknowledged entries are there");
    return last;
  }

  private static Wal begun(SimDisk disk) throws IOException {
    Wal wal = Wal.open(disk, SMALL_BUFFER);
    wal.append(begin(1, NOTHING));
    drain(wal);
    return wal;
  }
}
