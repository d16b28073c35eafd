package dev.kvorum.kvnode.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Pins the format that other versions read. {@code -Dgolden.record=true} rewrites the golden files.
 */
class WalGoldenTest {

  private static final Runnable NOTHING = () -> {};

  @Test
  void aSegmentHoldsTheseBytes() throws IOException {
    var disk = new SimDisk(1);
    Wal wal = Wal.open(disk, WalOptions.DEFAULTS.withSegmentBytes(1024).withSpareSegments(0));
    var logBase =
        new LogBase(
            5,
            new LogPosition(9, 2),
            Membership.of(List.of(1L, 2L), List.of(3L), 1),
            new LogBase.State.InSnapshot("5-9.snap"));
    var entries =
        List.of(
            new Entry(10, 2, EntryKind.COMMAND, "put".getBytes(StandardCharsets.UTF_8)),
            Entry.noop(11, 3),
            new Entry(12, 3, EntryKind.MEMBERSHIP, new byte[] {1, 2}));
    wal.append(
        new WalAppend(
            0x1122334455667788L,
            Optional.of(logBase),
            Optional.of(new HardState(3, 2)),
            entries,
            NOTHING));
    wal.doWork(0);
    wal.tombstone(77, NOTHING);
    wal.doWork(0);
    DiskFile file = disk.create("copies");
    file.resize(1024);
    var other = new Segment(new SegmentHeader(2, 2, 400, 1024), "copies", file, 64);
    var place = new RecordBuffer(1024);
    place.begin(other);
    place.entries(RecordType.COPIED_ENTRIES, 6, entries);
    place.write();
    byte[] copy = Arrays.copyOfRange(disk.bytes("copies"), 64, (int) other.end());

    byte[] segment = disk.bytes(Segment.pathOf(1));
    GoldenFiles.LOG.check("segment.hex", Arrays.copyOf(segment, (int) end(segment)));
    GoldenFiles.LOG.check("copied-entries.hex", copy);
    GoldenFiles.LOG.check("header.hex", new SegmentHeader(2, 3, 4, 1024).encode().array());
  }

  /** Older versions read the same base, and skip the bytes after it. */
  @Test
  void aDependencyFollowsItsBase() throws IOException {
    var disk = new SimDisk(1);
    Wal wal = Wal.open(disk, WalOptions.DEFAULTS.withSegmentBytes(4096).withSpareSegments(0));
    wal.append(Appends.begin(8, NOTHING));
    wal.setDependency(8, Optional.of(new Dependency(0x11, 0x22, 0x33)), NOTHING);
    Appends.drain(wal);
    byte[] segment = disk.bytes(Segment.pathOf(1));
    GoldenFiles.LOG.check("dependency.hex", Arrays.copyOf(segment, (int) end(segment)));
  }

  @Test
  void aRangeTombstoneHoldsTheseBytes() throws IOException {
    var disk = new SimDisk(1);
    Wal wal = Wal.open(disk, WalOptions.DEFAULTS.withSegmentBytes(1024).withSpareSegments(0));
    wal.mergeTombstones(new RangeTombstone(0x33, Set.of(0x11L, 0x22L)), NOTHING);
    Appends.drain(wal);
    byte[] segment = disk.bytes(Segment.pathOf(1));
    GoldenFiles.LOG.check("range-tombstone.hex", Arrays.copyOf(segment, (int) end(segment)));
  }

  @Test
  void theCommittedSegmentIsRead() throws IOException {
    assertIsRead("segment.hex", 1);
  }

  /** A start copies the tail and keeps its format. */
  @Test
  void oneOfTheFormatBeforeIsReadAgainAndAgain() throws IOException {
    SimDisk disk = assertIsRead("segment-1.hex", 0);
    Wal again = Wal.open(disk, WalOptions.DEFAULTS.withSegmentBytes(1024));
    assertEquals(12, again.recovered().getFirst().lastIndex());
  }

  private static SimDisk assertIsRead(String name, long epoch) throws IOException {
    var disk = new SimDisk(1);
    byte[] golden = GoldenFiles.LOG.bytes(name);
    try (DiskFile file = disk.create(Segment.pathOf(1))) {
      file.write(new ByteBuffer[] {ByteBuffer.wrap(golden)}, 0);
      file.resize(1024);
    }
    Wal wal = Wal.open(disk, WalOptions.DEFAULTS.withSegmentBytes(1024));
    RecoveredReplica replica = wal.recovered().getFirst();
    assertEquals(0x1122334455667788L, replica.replica());
    assertEquals(new HardState(3, 2), replica.hardState());
    assertEquals(new LogBase.State.InSnapshot("5-9.snap"), replica.base().state());
    assertEquals(List.of(new LogPosition(10, 2), new LogPosition(11, 3)), replica.terms());
    assertEquals(12, replica.lastIndex());
    assertEquals(List.of(77L), WalModel.buried(wal));
    List<Entry> entries = wal.read(replica.replica(), 10, Long.MAX_VALUE);
    assertEquals("put", new String(entries.getFirst().data(), StandardCharsets.UTF_8));
    assertEquals(EntryKind.MEMBERSHIP, entries.getLast().kind());
    Membership members = Membership.of(List.of(1L, 2L), List.of(3L), epoch);
    assertEquals(members, replica.base().membership());
    wal.close();
    return disk;
  }

  @Test
  void nodeJsonHoldsThisText() throws IOException {
    var identity =
        new NodeIdentity(
            -2,
            Optional.of("prod"),
            3,
            Optional.of("b4a1"),
            NodeIdentity.Run.RUNNING,
            NodeIdentity.Log.BEGUN,
            FeatureLevel.FIRST,
            0,
            Map.of());
    checkIdentity("node.json", identity);
    checkIdentity("node-founder.json", identity.withFoundedBy(7));
    checkIdentity("node-level-2.json", identity.withLevel(2));
    checkIdentity(
        "node-level-7.json",
        identity.withLevel(7).with(Map.of(-3L, new PeerTimes(120, 60), 5L, new PeerTimes(60, 0))));
  }

  private static void checkIdentity(String name, NodeIdentity identity) throws IOException {
    String text = IdentityFile.encode(identity);
    GoldenFiles.LOG.check(name, text);
    assertEquals(identity, IdentityFile.decode(text));
  }

  private static long end(byte[] segment) {
    int end = segment.length;
    while (segment[end - 1] == 0) {
      end--;
    }
    // The last record ends with a replica id of one byte and seven zeros.
    return (long) end + Long.BYTES - 1;
  }
}
