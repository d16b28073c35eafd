package dev.kvorum.kvnode.shard.replica.context;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

class InboundEntriesTest {
  private static final Message.Append LARGE = append(20_000);

  private final InboundEntries inbound = new InboundEntries(10_000);
  private final InboundEntries.Part one = inbound.new Part();
  private final InboundEntries.Part other = inbound.new Part();

  @Test
  void largeAppendsCountUntilTheyAreOnDisk() {
    assertTrue(one.admits(LARGE));
    one.handled(LARGE);
    one.persisting();
    one.turnEnded();
    assertFalse(other.admits(LARGE));
    assertTrue(other.admits(append(100)));
    one.persisted();
    assertTrue(other.admits(LARGE));
  }

  @Test
  void duplicatesAndClosedReplicasHoldNothing() {
    assertTrue(one.admits(LARGE));
    one.handled(LARGE);
    one.turnEnded();
    assertTrue(one.admits(LARGE));
    one.end();
    assertFalse(one.admits(LARGE));
    assertTrue(other.admits(LARGE));
  }

  @Test
  void chunksOfSnapshotsLeaveHalfOfTheRoomToAppends() {
    var node = new InboundEntries(40_000);
    var shared = node.new Part();
    var id = new Message.SnapshotId(1, LogPosition.ZERO);
    var chunk =
        new Message.SnapshotChunk(
            LARGE.route(), 1, id, Membership.of(1L), 0, 1 << 20, new byte[20_000]);

    assertTrue(shared.admits(chunk));
    assertFalse(shared.admits(chunk));
    shared.handled(chunk);
    shared.turnEnded();
    assertTrue(shared.admits(chunk));
    assertTrue(shared.admits(LARGE));
    assertTrue(node.new Part().admits(chunk), "a replica's only chunk");
  }

  private static Message.Append append(int bytes) {
    return new Message.Append(
        new Message.Route(1, 1, 2),
        1,
        LogPosition.ZERO,
        List.of(new Entry(1, 1, EntryKind.COMMAND, new byte[bytes])),
        0,
        0);
  }
}
