package dev.kvorum.kvnode.shard.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.Message.SnapshotId;
import dev.kvorum.kvnode.raft.Message.SnapshotReply;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SnapshotSenderTest {

  private static final Message.Route TO_PEER = new Message.Route(1, 1, 2);
  private static final SnapshotId ID = new SnapshotId(7, new LogPosition(5, 1));
  private static final int BYTES = 2_000;
  private static final long LATER = 1_000_000_000;
  private static final long MILLI = 1_000_000;

  private static final long FAR = 40 * MILLI;
  private final AtomicInteger spareChunks = new AtomicInteger(100);
  private final SnapshotSender sender = sender();

  @Test
  void answersADoubledReplyOnce() {
    sender.chunk(TO_PEER, 1, 0);
    assertTrue(isDueAfter(10, 1));
    sender.chunk(TO_PEER, 1, 1);
    assertFalse(isDueAfter(10, 2));
    assertTrue(isDueAfter(20, 3));
    sender.chunk(TO_PEER, 1, 3);
    assertFalse(isDueAfter(10, 4), "a late reply");
  }

  @Test
  void goesBackForAPeerThatHasRestarted() {
    sender.chunk(TO_PEER, 1, 0);
    assertTrue(isDueAfter(10, 1));
    sender.chunk(TO_PEER, 1, 1);
    assertFalse(isDueAfter(0, 2));
    assertFalse(sender.wantsResend(3));
    assertTrue(sender.wantsResend(LATER));
    assertEquals(0, sender.chunkAgain(TO_PEER, 1, LATER).offset());
    assertTrue(isDueAfter(10, LATER));
  }

  @Test
  void restsAfterEverySliceAndSendsNothingAgainMeanwhile() {
    for (int chunk = 1; chunk <= 4; chunk++) {
      sender.chunk(TO_PEER, 1, (chunk - 1) * MILLI);
      assertEquals(chunk < 4, isDueAfter(10L * chunk, chunk * MILLI));
    }
    assertFalse(sender.isDue(4 * MILLI + 28 * MILLI - 1), "seven times what the slice took");
    assertFalse(sender.wantsResend(4 * MILLI + LATER));
    assertTrue(sender.isDue(4 * MILLI + 28 * MILLI));
    assertEquals(40, sender.chunk(TO_PEER, 1, 32 * MILLI).offset());
    assertTrue(isDueAfter(50, 33 * MILLI), "a new slice has begun");
  }

  @Test
  void theDistanceToThePeerEarnsNoRest() {
    for (int chunk = 1; chunk <= 4; chunk++) {
      sender.chunk(TO_PEER, 1, (chunk - 1) * 5L * MILLI);
      sender.replied(wants(10L * chunk), 4 * MILLI, chunk * 5L * MILLI);
    }
    assertFalse(sender.isDue(20 * MILLI + 56 * MILLI - 1));
    assertTrue(sender.isDue(20 * MILLI + 56 * MILLI), "seven times 2 ms for each chunk");
  }

  /** Otherwise the leader writes the whole shard again and again for this peer. */
  @Test
  void waitsTenMinutesForAPeerThatGoesOnToWantTheBeginning() {
    sender.chunk(TO_PEER, 1, 0);
    for (long second = 0; second <= 600; second++) {
      assertFalse(isDueAfter(0, second * LATER));
      assertFalse(sender.isGivenUp(second * LATER), "after " + second + " s");
    }
    sender.replied(wants(0), 0, 601 * LATER);
    assertTrue(sender.isGivenUp(601 * LATER));
    sender.replied(wants(10), 0, 602 * LATER);
    assertFalse(sender.isGivenUp(602 * LATER), "it has room now");
  }

  @Test
  void aDistantPeerGetsAChunkMoreForEachFiveMilliseconds() {
    assertEquals(List.of(1, 2, 4, 8, 9, 9), rounds(FAR, FAR, FAR, FAR, FAR, FAR));
  }

  @Test
  void fewerChunksAreInFlightWhenTheyQueueUp() {
    assertEquals(List.of(1, 2, 4, 8, 1, 2), rounds(FAR, FAR, FAR, 2 * FAR, FAR, FAR));
  }

  @Test
  void theNodeBoundsTheChunksInFlightAndGetsThemBack() {
    spareChunks.set(2);
    assertEquals(List.of(1, 2, 3, 3), rounds(FAR, FAR, FAR, FAR));
    assertEquals(3, sendDue(4 * FAR).size());
    assertEquals(0, spareChunks.get());

    sender.close();
    assertEquals(2, spareChunks.get());
  }

  @Test
  void goesBackToALostChunkOnceHoweverOftenThePeerAsks() {
    rounds(FAR, FAR, FAR);
    List<Long> sent = sendDue(3 * FAR);
    long lost = sent.getFirst();
    for (int later = 1; later < sent.size(); later++) {
      sender.replied(wants(lost), FAR, 4 * FAR);
      assertFalse(sender.isDue(4 * FAR));
    }

    assertTrue(sender.wantsResend(LATER));
    assertEquals(lost, sender.chunkAgain(TO_PEER, 1, LATER).offset());
    assertEquals(100, spareChunks.get());
    sender.replied(wants(lost + 10), FAR, LATER + FAR);
    assertEquals(List.of(lost + 10, lost + 20), sendDue(LATER + FAR));
  }

  /** How many chunks leave in each round, if all replies of a round take this long. */
  private List<Integer> rounds(long... tookNanos) {
    List<Integer> counts = new ArrayList<>();
    long now = 0;
    for (long took : tookNanos) {
      List<Long> offsets = sendDue(now);
      counts.add(offsets.size());
      now += took;
      for (long offset : offsets) {
        sender.replied(wants(offset + 10), FAR, now);
      }
    }
    return counts;
  }

  private List<Long> sendDue(long nowNanos) {
    List<Long> offsets = new ArrayList<>();
    while (sender.isDue(nowNanos)) {
      offsets.add(sender.chunk(TO_PEER, 1, nowNanos).offset());
    }
    return offsets;
  }

  private boolean isDueAfter(long next, long nowNanos) {
    sender.replied(wants(next), 0, nowNanos);
    return sender.isDue(nowNanos);
  }

  private static SnapshotReply wants(long next) {
    return new SnapshotReply(TO_PEER.back(), 1, ID, next);
  }

  private SnapshotSender sender() {
    try {
      DiskFile file = new SimDisk(1).create("snapshots/s");
      file.write(new ByteBuffer[] {ByteBuffer.allocate(BYTES)}, 0);
      return new SnapshotSender(
          new SnapshotSource.OfFile(file),
          ID,
          new SnapshotMark(ID.position(), Membership.of(1L, 2L)),
          10,
          new SnapshotWindow(spareChunks),
          0);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
