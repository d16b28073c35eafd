package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.peer.LaneState;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One-shot requests of nodes that are no members, and refusals of removed nodes. */
@Timeout(600)
class OneShotConnectionTest extends OverBothChannels {

  private static final PeerIdentity STRANGER = new PeerIdentity(2, Optional.empty(), 1);
  private static final byte[] QUESTION = {1, 2, 3};

  @Test
  void aNodeWithoutAClusterMaySendAOneShotRequest() {
    var asMember = new AtomicInteger();
    try (var one = TestPeer.start(1, (_, _, _) -> asMember.incrementAndGet());
        var stranger = TestPeer.start(STRANGER, TestPeer.LIMITS, TestPeer.ECHO)) {
      var answer = assertInstanceOf(PeerResponse.Replied.class, ask(stranger, one.address()));
      assertArrayEquals(new byte[] {3, 2, 1}, answer.payload());
      assertEquals(0, asMember.get());
      assertEquals(List.of(), one.events(), "and it is no node that anybody knows");
    }
  }

  @Test
  void aOneShotConnectionCarriesNothingElse() throws IOException {
    try (var one = TestPeer.start(1)) {
      byte[] ping = Frames.of(FrameType.PING, _ -> {});
      for (byte[] frame : List.of(Frames.raft(Messages.heartbeat(1)), ping)) {
        try (var channel = dial(one)) {
          ScriptedPeer.write(channel, frame);
          assertEquals(-1, channel.read(ByteBuffer.allocate(1)));
        }
      }
      try (var channel = dial(one)) {
        byte[] question = Frames.of(FrameType.REQUEST, out -> out.putLong(1).put(QUESTION));
        ScriptedPeer.write(channel, question);
        assertEquals(FrameType.REPLY, ScriptedPeer.read(channel).type());
        assertEquals(-1, channel.read(ByteBuffer.allocate(1)), "one question, and good-bye");
      }
      assertEquals(List.of(), one.received());
    }
  }

  @Test
  void aRequestToTheWrongPeerFailsWithTheReason() {
    var foreign = new PeerIdentity(3, Optional.of(new UUID(9, 9)), 1);
    try (var one = TestPeer.start(1);
        var stranger = TestPeer.start(STRANGER, TestPeer.LIMITS, TestPeer.ECHO);
        var other = TestPeer.start(foreign, TestPeer.LIMITS, TestPeer.ECHO)) {
      assertSays("that is node 1 itself", ask(one, one.address()));
      assertInstanceOf(
          PeerResponse.Replied.class, ask(stranger, stranger.address()), "to form a cluster");
      assertSays("node 2 belongs to no cluster yet", ask(one, stranger.address()));
      assertSays("node 3 is of cluster", ask(other, one.address()));
      assertInstanceOf(PeerResponse.NotTaken.class, ask(stranger, new PeerAddress("127.0.0.1", 1)));
    }
  }

  @Test
  void aRemovedNodeIsRefusedAndLearnsOfItsRemoval() {
    try (var one = TestPeer.start(1);
        var removed = TestPeer.start(2).emptyUnder(1)) {
      one.lanes().setRemovedNodes(List.of(2L));
      assertSays("node 2 was removed", ask(removed, one.address()));
      removed.knows(one);
      Await.until("it knows", () -> removed.events().equals(List.of("removed")));
      assertTrue(one.events().isEmpty(), one.events()::toString);
    }
  }

  /** Its disk has no data, and it knows no other node to ask. */
  @Test
  void aNodeWithoutAClusterAcceptsItsRemovalFromOnePeer() {
    try (var one = TestPeer.start(1);
        var removed = TestPeer.start(STRANGER, TestPeer.LIMITS, TestPeer.ECHO)) {
      one.lanes().setRemovedNodes(List.of(2L));
      assertSays("node 2 was removed", ask(removed, one.address()));
      assertEquals(List.of("removed"), removed.events());
    }
  }

  @Test
  void nodesWhoseAddressesHaveAllChangedFindEachOtherFromHints() {
    try (var one = TestPeer.start(1);
        var two = TestPeer.start(2);
        var three = TestPeer.start(3)) {
      var gone = new PeerAddress("127.0.0.1", 1);
      List<TestPeer> all = List.of(one, two, three);
      for (TestPeer peer : all) {
        for (TestPeer other : all) {
          peer.lanes().setAddress(other.node(), gone);
        }
        peer.lanes().startPeerFinder(() -> List.of(one.address(), two.address()));
      }
      Await.until("all know the first", () -> isOpen(two, 1) && isOpen(three, 1));
      Await.until("which knows all", () -> isOpen(one, 2) && isOpen(one, 3));
    }
  }

  @Test
  void aHintThatLeadsToAnotherClusterIsComplainedOf() {
    var foreign = new PeerIdentity(3, Optional.of(new UUID(9, 9)), 1);
    try (var one = TestPeer.start(1);
        var other = TestPeer.start(foreign, TestPeer.LIMITS, TestPeer.ECHO)) {
      one.lanes().setAddress(2, new PeerAddress("127.0.0.1", 1));
      one.lanes().startPeerFinder(() -> List.of(other.address()));
      Await.until("it says so", () -> one.lanes().otherClusterFound().isPresent());
      String words = one.lanes().otherClusterFound().orElseThrow();
      assertTrue(words.contains(new UUID(9, 9).toString()), words);
    }
  }

  private static boolean isOpen(TestPeer peer, long node) {
    return peer.lane(node) instanceof LaneState.Open;
  }

  private static PeerResponse ask(TestPeer stranger, PeerAddress at) {
    var answer = new CompletableFuture<PeerResponse>();
    stranger.lanes().requestOnce(at, QUESTION, answer::complete);
    return answer.join();
  }

  private static void assertSays(String what, PeerResponse peerResponse) {
    var refused = assertInstanceOf(PeerResponse.NotTaken.class, peerResponse);
    assertTrue(refused.why().contains(what), refused.why());
  }

  private static PeerChannel dial(TestPeer peer) throws IOException {
    PeerChannel channel = new PeerDialer(tls(), TestPeer.LIMITS.handshake()).dial(peer.address());
    var hello =
        new Hello(STRANGER, Hello.Purpose.ONE_SHOT, 0, FeatureLevel.OLDEST, Optional.empty());
    ScriptedPeer.write(channel, Frames.hello(hello));
    assertEquals(FrameType.HELLO, ScriptedPeer.read(channel).type());
    return channel;
  }
}
