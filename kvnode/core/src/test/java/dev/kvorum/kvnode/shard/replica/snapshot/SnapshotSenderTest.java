package dev.kvorum.kvnode.shard.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.Message.SnapshotId;
import dev.kvorum.kvnode.raft.Message.SnapshotReply;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotStream.Chunk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SnapshotSenderTest {

  private static final Message.Route FROM_PEER = new Message.Route(1, 2, 1);
  private static final SnapshotId ID = new SnapshotId(7, new LogPosition(5, 1));
  private static final long LATER = 1_000_000_000;
  private static final long MILLI = 1_000_000;
  private static final long FAR = 10 * MILLI;

  private final AtomicInteger spareChunks = new AtomicInteger(100);
  private final SnapshotSender sender = new SnapshotSender(ID, new SnapshotWindow(spareChunks));
  private boolean isReadable = true;

  @Test
  void answersADoubledReplyOnce() {
    assertEquals(List.of(0L), sendDue(0));
    assertEquals(List.of(10L, 20L), dueAfter(10, 1));
    assertEquals(List.of(), dueAfter(10, 2));
    assertEquals(List.of(30L, 40L), dueAfter(20, 3));
    assertEquals(List.of(), dueAfter(10, 4), "a late reply");
  }

  @Test
  void aPeerThatHasRestartedRefusesTheRest() {
    sendDue(0);
    dueAfter(10, 1);
    dueAfter(0, 2);
    assertFalse(sender.isRefused(), "that may be a late reply");
    dueAfter(0, LATER);
    assertTrue(sender.isRefused());
  }

  @Test
  void aPeerThatTakesNothingForTwoSecondsRefuses() {
    sendDue(0);
    assertEquals(List.of(0L), dueAfter(0, 2 * LATER));
    assertFalse(sender.isRefused());
    dueAfter(0, 3 * LATER);
    assertTrue(sender.isRefused());
    assertFalse(sender.hasBegun());
  }

  @Test
  void givesUpOnASilentPeerButNotOnASlowRead() {
    assertFalse(sender.isGivenUp(100 * LATER));
    sendDue(100 * LATER);
    assertFalse(sender.isGivenUp(110 * LATER));
    assertTrue(sender.isGivenUp(111 * LATER));
  }

  @Test
  void sendsEmptyChunksWhileNothingCanBeRead() {
    sender.add(List.of(new Chunk(0, new byte[10], false)), 0);
    isReadable = false;
    sendDue(0);
    assertEquals(List.of(), dueAfter(10, 1));
    Chunk empty = sender.next(LATER).orElseThrow();
    assertEquals(List.of(10L, 10L), List.of(empty.offset(), empty.end()));
    assertEquals(Optional.empty(), sender.next(LATER + 1));
  }

  @Test
  void aNearbyPeerGetsFourChunksAtATime() {
    assertEquals(List.of(1, 2, 4, 4), rounds(0, MILLI, MILLI, MILLI, MILLI));
  }

  @Test
  void aDistantPeerGetsMore() {
    assertEquals(List.of(1, 2, 4, 8, 12, 12), rounds(FAR, FAR, FAR, FAR, FAR, FAR, FAR));
  }

  @Test
  void fewerChunksAreInFlightWhenTheyQueueUp() {
    assertEquals(List.of(1, 2, 4, 8, 1, 2), rounds(FAR, FAR, FAR, FAR, 3 * FAR, FAR, FAR));
  }

  @Test
  void theNodeBoundsTheChunksInFlightAndGetsThemBack() {
    spareChunks.set(2);
    assertEquals(List.of(1, 2, 3, 3), rounds(FAR, FAR, FAR, FAR, FAR));
    assertEquals(3, sendDue(4 * FAR).size());
    assertEquals(0, spareChunks.get());

    sender.close();
    assertEquals(2, spareChunks.get());
  }

  @Test
  void goesBackToALostChunkOnceHoweverOftenThePeerAsks() {
    rounds(FAR, FAR, FAR, FAR);
    List<Long> sent = sendDue(3 * FAR);
    long lost = sent.getFirst();
    for (int later = 1; later < sent.size(); later++) {
      assertEquals(List.of(), dueAfter(lost, 4 * FAR));
    }

    assertEquals(List.of(lost), sendDue(LATER));
    assertEquals(100, spareChunks.get());
    assertEquals(List.of(lost + 10, lost + 20), dueAfter(lost + 10, LATER + FAR));
  }

  /** How many chunks leave in each round, if all replies of a round take this long. */
  private List<Integer> rounds(long roundTripNanos, long... tookNanos) {
    List<Integer> counts = new ArrayList<>();
    long now = 0;
    for (long took : tookNanos) {
      List<Long> offsets = sendDue(now);
      counts.add(offsets.size());
      now += took;
      for (long offset : offsets) {
        sender.replied(wants(offset + 10), roundTripNanos, now);
      }
    }
    return counts;
  }

  /** The offsets of the chunks that leave, of a snapshot without an end. */
  private List<Long> sendDue(long nowNanos) {
    List<Long> offsets = new ArrayList<>();
    while (true) {
      if (isReadable && sender.wantsChunks()) {
        sender.add(List.of(new Chunk(sender.readBytes(), new byte[10], false)), nowNanos);
      }
      Optional<Chunk> due = sender.next(nowNanos);
      if (due.isEmpty()) {
        return offsets;
      }
      offsets.add(due.get().offset());
    }
  }

  private List<Long> dueAfter(long next, long nowNanos) {
    sender.replied(wants(next), 0, nowNanos);
    return sendDue(nowNanos);
  }

  private static SnapshotReply wants(long next) {
    return new SnapshotReply(FROM_PEER, 1, ID, next);
  }
}
