package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.PeerTimes;
import dev.kvorum.kvnode.peer.LaneState;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.peer.SuspensionStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that reach the peer port and are no nodes have no lasting effect. */
@Timeout(600)
class UnknownConnectionsTest {

  private static final long HUGE_BOOT = 1L << 60;

  /** More than the kernel buffers for a connection. */
  private static final int LARGE_BYTES = 3 << 20;

  /** How often finder and admission poller read the addresses before the test goes on. */
  private static final int ROUNDS = 6;

  /** Otherwise any client could end a node for good. */
  @Test
  void aRefusalOnAnInboundConnectionIsIgnored() throws IOException {
    try (var one = TestPeer.start(1).among(1L, 2L);
        var two = TestPeer.start(2)) {
      for (var reason : List.of(PeerRefusal.Reason.REMOVED, PeerRefusal.Reason.OLD_BOOT)) {
        long before = one.counters().refusals.sum();
        try (var stranger = dial(one, hello(2, 1, Optional.empty()))) {
          Handshake.send(PeerChannel.plain(stranger), new PeerRefusal(reason, "you are gone"));
          Await.until("it is heard", () -> one.counters().refusals.sum() > before);
        }
      }
      one.reaches(two);
      assertTrue(!one.lanes().isSuspended());
      Await.until(
          "nothing else comes of it", () -> one.events().equals(List.of("booted 2 1", "opened 2")));
    }
  }

  /** Otherwise the real node would be refused as an old copy from then on. */
  @Test
  void aBootCounterFromAnInboundConnectionIsNotRemembered() throws IOException {
    try (var one = TestPeer.start(1);
        var two = TestPeer.start(2)) {
      dial(one, hello(2, HUGE_BOOT, Optional.empty())).close();
      one.reaches(two);
      two.reaches(one);
      assertEquals(1, one.lanes().status().getFirst().boot());
    }
  }

  /** Otherwise an unknown client could redirect the connections to a node. */
  @Test
  void anInboundConnectionChangesAnAddressOnlyAfterASuccessfulProbe() throws IOException {
    try (var one = TestPeer.start(1);
        var two = TestPeer.start(2);
        var elsewhere = new ServerSocket(0)) {
      var said = new PeerAddress("127.0.0.1", elsewhere.getLocalPort());
      elsewhere.setSoTimeout(60_000);
      one.lanes().setAddress(2, new PeerAddress("127.0.0.1", 1));
      dial(one, hello(2, 1, Optional.of(said))).close();
      elsewhere.accept().close(); // the probe
      List<PeerAddress> places = one.lanes().status().getFirst().addresses();
      assertTrue(!places.contains(said), places::toString);
      two.knows(one); // and reports its address
      Await.until("it is found", () -> one.lane(2) instanceof LaneState.Open);
    }
  }

  /** Otherwise enough idle connections would keep all nodes out. */
  @Test
  void idleConnectionsKeepNoNodeOut() throws IOException {
    List<SocketChannel> idle = new ArrayList<>();
    try (var one = TestPeer.start(1);
        var two = TestPeer.start(2)) {
      one.knows(two);
      for (int i = 0; i < 3 * TestPeer.LIMITS.connections(); i++) {
        idle.add(connect(one));
      }
      two.reaches(one);
      for (int i = 0; i < 3 * TestPeer.LIMITS.connections(); i++) {
        idle.add(connect(one));
      }
      two.lanes().send(1, Messages.heartbeat(7));
      Await.until("a lane of a node stays", () -> one.rounds().equals(List.of(7L)));
      assertEquals(0, two.counters().lanesClosed.sum());
      assertEquals(0, two.counters().refusals.sum());
    } finally {
      for (SocketChannel channel : idle) {
        channel.close();
      }
    }
  }

  /**
   * Otherwise the accepting thread would block on it once it is the oldest and has to be closed.
   */
  @Test
  void aConnectionThatReadsNothingKeepsNoNodeOut() throws IOException {
    RequestHandler large = (_, _, reply) -> reply.send(new byte[LARGE_BYTES]);
    List<SocketChannel> idle = new ArrayList<>();
    try (var one = TestPeer.start(1, large);
        var two = TestPeer.start(2);
        var deaf = dial(one, hello(9, 1, Optional.empty()))) {
      ScriptedPeer.write(deaf, Frames.of(FrameType.REQUEST, out -> out.putLong(1)));
      Await.until("it is answered", () -> one.counters().bytesOut.sum() >= LARGE_BYTES);
      for (int i = 0; i < TestPeer.LIMITS.connections(); i++) {
        idle.add(connect(one));
      }
      two.reaches(one);
    } finally {
      for (SocketChannel channel : idle) {
        channel.close();
      }
    }
  }

  @Test
  void oneVoterSuspendsTheNodeAndAMajorityEndsIt() {
    try (var one = TestPeer.start(1);
        var two = TestPeer.start(2);
        var old = TestPeer.start(3).among(1L, 2L, 3L)) {
      old.reaches(two);
      one.lanes().expectBoot(3, 9);
      old.knows(one);
      Await.until("it says nothing more", () -> old.events().contains("closed 2"));
      assertTrue(old.lanes().isSuspended());
      assertTrue(!old.events().contains("outdated"));
      two.lanes().expectBoot(3, 9);
      Await.until("it is proven", () -> old.events().contains("outdated"));
    }
  }

  @Test
  void aNodeThatAMajorityLetsInGoesOn() {
    try (var one = TestPeer.start(1);
        var two = TestPeer.start(2);
        var three = TestPeer.start(3).among(1L, 2L, 3L)) {
      one.lanes().setRemovedNodes(List.of(3L));
      three.knows(two);
      three.knows(one);
      Await.until("it is suspended", () -> three.lanes().isSuspended());
      one.lanes().setRemovedNodes(List.of());
      Await.until("it goes on", () -> three.lane(1) instanceof LaneState.Open);
      Await.until("with all", () -> three.lane(2) instanceof LaneState.Open);
      assertTrue(!three.events().contains("removed"));
    }
  }

  /** Pods return with other addresses, and the voters that a node knew may have left meanwhile. */
  @Test
  void aReturningNodeAcceptsItsRemovalFromNodesThatJoinedMeanwhile() {
    try (var one = TestPeer.start(1);
        var four = TestPeer.start(4);
        var away = TestPeer.start(3).among(1L, 2L, 3L)) {
      List.of(one, four).forEach(peer -> peer.lanes().setRemovedNodes(List.of(3L)));
      away.knows(one);
      Await.until("it is suspended", () -> away.lanes().isSuspended());
      away.lanes().startPeerFinder(() -> List.of(one.address(), four.address()));
      Await.until("it is proven", () -> away.events().contains("removed"));
    }
  }

  /** Otherwise the owner of one address could answer for any number of nodes. */
  @Test
  void twoNamesOfOneAddressCountOnce() throws InterruptedException {
    var asked = new Semaphore(0);
    try (var one = TestPeer.start(1);
        var old = TestPeer.start(3).among(1L, 2L, 3L)) {
      one.lanes().setRemovedNodes(List.of(3L));
      var names =
          Stream.of("127.0.0.1", "localhost")
              .map(host -> new PeerAddress(host, one.address().port()))
              .toList();
      old.knows(one);
      old.lanes()
          .startPeerFinder(
              () -> {
                asked.release();
                return names;
              });
      asked.acquire(ROUNDS);
      assertTrue(old.lanes().isSuspended());
      assertTrue(!old.events().contains("removed"), old.events()::toString);
    }
  }

  /** It waits for an operator to move it away, and has no cluster to ask. */
  @Test
  void aDiskThatWasGivenUpDoesNotEndItsProcessAtEachStart() {
    var outside = new PeerIdentity(3, Optional.empty(), 7);
    try (var peer = TestPeer.start(outside, TestPeer.LIMITS, TestPeer.ECHO)) {
      peer.lanes().useSuspensionStore(new Mark(5));
      assertTrue(!peer.lanes().isSuspended());
      assertEquals(List.of(), peer.events());
    }
  }

  /** Otherwise an old copy would raise its boot counter until it passes for the newest. */
  @Test
  void aStartAfterARefusalShowsTheBootOfThatTimeUntilTheNodeIsLetIn() {
    var again = TestPeer.member(3, 12);
    try (var one = TestPeer.start(1);
        var two = TestPeer.start(2);
        var old = TestPeer.start(again, TestPeer.LIMITS, TestPeer.ECHO).among(1L, 2L, 3L)) {
      List.of(one, two).forEach(peer -> peer.lanes().expectBoot(3, 9));
      old.lanes().useSuspensionStore(new Mark(5));
      old.knows(one);
      old.knows(two);
      Await.until("it is proven", () -> old.events().contains("outdated"));
    }
  }

  /** Otherwise a node that dials too early would refuse it as an old copy from then on. */
  @Test
  void aStartingNodeAnswersProbesOnlyAfterLoadingItsSuspensionMark() throws IOException {
    var probe =
        new Hello(
            TestPeer.member(1, 1), Hello.Purpose.PROBE, 0, FeatureLevel.OLDEST, Optional.empty());
    try (var again = TestPeer.begin(TestPeer.member(3, 12), TestPeer.LIMITS, TestPeer.ECHO);
        var early = connect(again)) {
      ScriptedPeer.write(early, Frames.hello(probe));
      early.socket().setSoTimeout(500);
      assertThrows(
          SocketTimeoutException.class, () -> early.socket().getInputStream().read(), "too early");
      again.lanes().useSuspensionStore(new Mark(5));
      again.lanes().accept();
      assertEquals(5, HelloCodec.hello(ScriptedPeer.read(early)).self().boot());
    }
  }

  /** Otherwise it shows a running time of 0, and gives its sound disk up as an old copy. */
  @Test
  void aNodeThatStartsSuspendedAsksNobodyBeforeItEnforcesItsLevel() throws InterruptedException {
    var asked = new Semaphore(0);
    try (var one = TestPeer.start(1);
        var two = TestPeer.start(2);
        var again = TestPeer.begin(TestPeer.member(3, 12), TestPeer.LIMITS, TestPeer.ECHO)) {
      var times = new PeerTimes(600, 600);
      for (TestPeer peer : List.of(one, two)) {
        peer.lanes().runningTimes().saved(Map.of(3L, times));
        again.lanes().runningTimes().saved(Map.of(peer.node(), times));
      }
      again.among(1L, 2L, 3L).lanes().useSuspensionStore(new Mark(5));
      again
          .lanes()
          .startPeerFinder(
              () -> {
                asked.release();
                return List.of(one.address(), two.address());
              });
      asked.acquire(3); // the finder alone needs two seconds, in which the poller has eight rounds

      again.lanes().requireLevel(FeatureLevel.OLDEST);
      again.lanes().accept();

      Await.until(
          "a majority has decided",
          () -> !again.lanes().isSuspended() || again.events().contains("outdated"));
      assertEquals(List.of(), again.events());
    }
  }

  private record Mark(long since) implements SuspensionStore {
    @Override
    public OptionalLong boot() {
      return OptionalLong.of(since);
    }

    @Override
    public void set(long boot) {}

    @Override
    public void clear() {}
  }

  private static Hello hello(long node, long boot, Optional<PeerAddress> listening) {
    return new Hello(
        TestPeer.member(node, boot), Hello.Purpose.SWIFT, 1, FeatureLevel.OLDEST, listening);
  }

  private static SocketChannel connect(TestPeer peer) throws IOException {
    return SocketChannel.open(new InetSocketAddress(peer.address().host(), peer.address().port()));
  }

  private static SocketChannel dial(TestPeer peer, Hello hello) throws IOException {
    SocketChannel channel = connect(peer);
    ScriptedPeer.write(channel, Frames.hello(hello));
    assertEquals(FrameType.HELLO, ScriptedPeer.read(channel).type());
    return channel;
  }
}
