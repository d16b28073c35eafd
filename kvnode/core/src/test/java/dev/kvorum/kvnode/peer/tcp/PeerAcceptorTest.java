package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerSettings;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(600)
class PeerAcceptorTest {

  private static final long HERE = 1;
  private static final long THERE = 2;

  /** Otherwise its lane would stay open for ever, unknown to this node. */
  @Test
  void aNodeThatIsForgottenWhileItIsLetInLosesItsLane() throws Exception {
    var acceptor = new AtomicReference<PeerAcceptor>();
    var neighbours =
        new PeerAcceptor.Neighbours() {
          @Override
          public boolean isKnown(long node) {
            return true;
          }

          @Override
          public void heard(PeerIdentity node, PeerAddress address) {
            acceptor.get().forget(node.node());
          }
        };
    acceptor.set(
        new PeerAcceptor(
            new PeerAddress("127.0.0.1", 0),
            local(HERE),
            TestPeer.ECHO,
            TestPeer.REVERSED,
            neighbours));
    Thread.ofPlatform().daemon().start(acceptor.get()::acceptAll);
    LocalNode there = local(THERE);
    there.listensOn(1);
    var address = new PeerAddress("127.0.0.1", acceptor.get().port());
    try (PeerChannel channel = there.dialer().dial(address)) {
      Handshake.ask(channel, there.hello(Hello.Purpose.SWIFT, HERE), there.limits());
      assertEquals(-1, channel.read(ByteBuffer.allocate(1)), "the end of the connection");
    } finally {
      acceptor.get().finish();
      acceptor.get().close();
    }
  }

  private static LocalNode local(long node) {
    var settings =
        new PeerSettings(
            new PeerIdentity(node, Optional.of(TestPeer.CLUSTER), 1),
            new PeerAddress("127.0.0.1", 0),
            "",
            FeatureLevel.OLDEST,
            TestPeer.LIMITS,
            Optional.empty(),
            HeapBudget.ofThisJvm());
    return new LocalNode(
        settings,
        new SimulatedAdmission.Events(new SimulatedAdmission.Listener() {}),
        () -> {},
        System::nanoTime);
  }
}
