package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.tls.ClientTls;
import dev.kvorum.client.tls.PemFile;
import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.peer.LaneState;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerLimits;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.LiveTls;
import dev.kvorum.kvnode.tls.TestCa;
import dev.kvorum.kvnode.tls.TlsSettings.Mode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which nodes talk to each other, and how a lane gets a new connection. */
@Timeout(600)
class PeerTlsTest {

  private static final TestCa CA = new TestCa("cluster");
  private static final byte[] SECRET =
      "a value that nobody else may see".getBytes(StandardCharsets.UTF_8);

  @TempDir private Path folder;

  private TestPeer start(long node, String mode) {
    return mode.equals("OFF") ? TestPeer.start(node) : start(node, Mode.valueOf(mode), CA.issue());
  }

  private TestPeer start(long node, Mode mode, TestCa.Issued issued) {
    return TestPeer.start(
        node, TestPeer.LIMITS, TestPeer.ECHO, CA.live(mode, folder.resolve("n" + node), issued));
  }

  @ParameterizedTest
  @CsvSource({
    "OFF, OFF, true",
    "OFF, PREFERRED, true",
    "PREFERRED, OFF, true",
    "PREFERRED, PREFERRED, false",
    "PREFERRED, REQUIRED, false",
    "REQUIRED, PREFERRED, false",
    "REQUIRED, REQUIRED, false"
  })
  void neighbouringModesTalkAndUseTlsIfBothHaveIt(String dialing, String dialed, boolean isPlain)
      throws Exception {
    try (var one = start(1, dialing);
        var two = start(2, dialed);
        var tap = new Tap(two.address())) {
      one.lanes().setAddress(2, tap.address());
      Await.until("the lane is open", () -> one.lane(2) instanceof LaneState.Open);
      assertInstanceOf(PeerResponse.Replied.class, ask(one));
      assertEquals(isPlain, tap.hasSeen(SECRET));
    }
  }

  @Test
  void aNodeThatRequiresTlsTellsNothingWithoutIt() {
    try (var plain = start(1, "OFF");
        var closed = start(2, "REQUIRED")) {
      plain.knows(closed);
      Await.until(
          "it is refused",
          () -> plain.refused(2).equals(Optional.of(PeerRefusal.Reason.NEEDS_TLS)));
      assertThrows(RefusedException.class, () -> plain.lanes().identify(closed.address()));
      closed.knows(plain);
      Await.until("it dials no plain lane", () -> trouble(closed, 1).contains("has no TLS"));
      assertEquals(List.of(), closed.events());
    }
  }

  @Test
  void anExpiredCertificateEndsNothingBetweenNodes() {
    TestCa.Issued expired = CA.issueUntil(Instant.now().minus(Duration.ofDays(30)));
    try (var one = start(1, Mode.REQUIRED, expired);
        var two = start(2, Mode.REQUIRED, expired)) {
      one.reaches(two);
      assertInstanceOf(PeerResponse.Replied.class, ask(one));
    }
  }

  /** The stranger trusts the cluster, so that only the node's own checks can keep it out. */
  @ParameterizedTest
  @CsvSource({"true, no trusted CA has signed", "false, a node's needs " + TestCa.NAME})
  void aPeerNeedsTheCasSignatureAndTheClustersName(boolean isOfOtherCa, String why)
      throws Exception {
    TestCa other = new TestCa("other");
    TestCa.Issued issued = isOfOtherCa ? other.issue() : CA.issue("shop.test.svc");
    KeyFiles files = TestCa.write(folder, issued.chainPem(), issued.keyPem(), CA.pem());
    var stranger =
        new ClientTls(
            Optional.of(PemFile.read(files.ca())),
            Optional.of(new ClientTls.KeyPairFiles(files.certificate(), files.key())),
            Optional.of(TestCa.NAME));
    try (var log = new CapturedLog(InboundHandshakes.class.getName());
        var node = start(1, "PREFERRED")) {
      assertRefused(stranger, node.address().port());
      Await.until("it is logged", () -> !log.with(why).isEmpty());
    }
  }

  @Test
  void aClientWithoutACertificateIsNoPeer() throws Exception {
    KeyFiles files = CA.write(folder, CA.issue());
    var stranger =
        new ClientTls(
            Optional.of(PemFile.read(files.ca())), Optional.empty(), Optional.of(TestCa.NAME));
    try (var node = start(1, "REQUIRED")) {
      assertRefused(stranger, node.address().port());
    }
  }

  @Test
  void aNodeDoesNotFallBackToPlainForABadCertificate() {
    TestCa other = new TestCa("other");
    LiveTls foreign = other.live(Mode.PREFERRED, folder, other.issue());
    try (var one = start(1, "PREFERRED");
        var two = TestPeer.start(2, TestPeer.LIMITS, TestPeer.ECHO, foreign)) {
      one.knows(two);
      Await.until("it says why", () -> trouble(one, 2).contains("no trusted CA has signed"));
      assertEquals(0, one.counters().lanesOpened.sum());
    }
  }

  @Test
  @Tag("gate")
  void aRenewalLosesNoReplyAndKeepsTheOrderOfMessages() throws Exception {
    var held = new LinkedBlockingQueue<Reply>();
    RequestHandler holding = (_, payload, reply) -> held.add(reply);
    LiveTls tls = CA.live(Mode.REQUIRED, folder, CA.issue());
    try (var log = new CapturedLog(PeerLane.class.getName());
        var one = TestPeer.start(1, renewedAfter(Duration.ofMillis(100)), TestPeer.ECHO, tls);
        var two = TestPeer.start(2, TestPeer.LIMITS, holding, tls)) {
      one.reaches(two);
      long round = 0;
      for (int spanned = 0; spanned < 3; ) {
        var answer = new CompletableFuture<PeerResponse>();
        int before = renewals(log);
        one.lanes().request(2, SECRET, answer::complete);
        Await.until("it is there, or was not sent", () -> !held.isEmpty() || answer.isDone());
        if (answer.isDone()) {
          assertInstanceOf(PeerResponse.NotTaken.class, answer.get());
          continue;
        }
        while (renewals(log) == before) {
          one.lanes().send(2, Messages.heartbeat(round++));
          LockSupport.parkNanos(200_000);
        }
        int replaced = renewals(log);
        held.remove().send(SECRET);
        assertInstanceOf(PeerResponse.Replied.class, answer.get());
        Await.until(
            "the old connection ends, and the next is renewed", () -> renewals(log) > replaced);
        spanned++;
      }
      long last = round;
      Await.until(
          "all have arrived",
          () -> {
            one.lanes().send(2, Messages.heartbeat(last));
            return two.rounds().contains(last);
          });
      List<Long> rounds = two.rounds();
      assertEquals(rounds.stream().sorted().toList(), rounds);
      assertTrue(last - rounds.indexOf(last) <= renewals(log), "more than one lost in a switch");
      assertEquals(List.of("booted 2 1", "opened 2"), one.events());
    }
  }

  @Test
  void aLaneThatIsNeverRenewedIsClosedByTheOtherNode() {
    LiveTls tls = CA.live(Mode.REQUIRED, folder, CA.issue());
    try (var one = TestPeer.start(1, TestPeer.LIMITS, TestPeer.ECHO, tls);
        var two = TestPeer.start(2, renewedAfter(Duration.ofMillis(100)), TestPeer.ECHO, tls)) {
      one.knows(two);
      Await.until("it is closed", () -> one.events().contains("closed 2"));
    }
  }

  /** TLS begins with a length of 790, read as a frame. */
  @Test
  void noHelloLooksLikeTls() {
    var longest = Optional.of(new PeerAddress("h".repeat(5000), 7080));
    byte[] hello =
        Frames.hello(new Hello(TestPeer.member(1, 1), Hello.Purpose.SWIFT, 2, 1, longest));
    assertTrue(hello.length < 700, hello.length + " bytes");
    assertTrue(PeerChannel.isTls(Frames.buffer(4).putInt(790).array()));
  }

  private static int renewals(CapturedLog log) {
    return log.with("peer lane renewed node=2 lane=SWIFT").size();
  }

  private static PeerLimits renewedAfter(Duration age) {
    PeerLimits usual = TestPeer.LIMITS;
    return new PeerLimits(
        usual.queueBytes(),
        usual.valueBytes(),
        usual.openRequests(),
        usual.connections(),
        Duration.ofSeconds(20),
        Duration.ofSeconds(4),
        usual.flush(),
        age);
  }

  private static String trouble(TestPeer peer, long node) {
    return peer.lane(node) instanceof LaneState.Connecting(String trouble) ? trouble : "";
  }

  private static PeerResponse ask(TestPeer one) {
    var answer = new CompletableFuture<PeerResponse>();
    one.lanes().request(2, SECRET, answer::complete);
    return answer.join();
  }

  /** Passes connections on, and records their bytes. */
  private static final class Tap implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ByteArrayOutputStream seen = new ByteArrayOutputStream();

    Tap(PeerAddress target) throws IOException {
      Thread.startVirtualThread(() -> acceptAll(target));
    }

    PeerAddress address() {
      return new PeerAddress("127.0.0.1", server.getLocalPort());
    }

    boolean hasSeen(byte[] bytes) {
      return seen.toString(StandardCharsets.ISO_8859_1)
          .contains(new String(bytes, StandardCharsets.ISO_8859_1));
    }

    private void acceptAll(PeerAddress target) {
      try {
        while (true) {
          Socket from = server.accept();
          Socket to = new Socket(target.host(), target.port());
          Thread.startVirtualThread(() -> copy(from, to));
          Thread.startVirtualThread(() -> copy(to, from));
        }
      } catch (IOException closed) {
        // The test is over.
      }
    }

    private void copy(Socket from, Socket to) {
      byte[] piece = new byte[4096];
      try (to) {
        for (int bytes; (bytes = from.getInputStream().read(piece)) >= 0; ) {
          seen.write(piece, 0, bytes);
          to.getOutputStream().write(piece, 0, bytes);
        }
      } catch (IOException closed) {
        // The other direction has ended the connection.
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
    }
  }

  /** The refusal may come while the client still sends its part of the handshake. */
  private static void assertRefused(ClientTls stranger, int port) throws IOException {
    try (var plain = new Socket("127.0.0.1", port)) {
      assertThrows(IOException.class, () -> stranger.connect(plain, "").getInputStream().read());
    }
  }
}
