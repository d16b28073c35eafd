package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Too many large values between two nodes fail only their own requests. */
@Timeout(600)
class LargeFramesTest extends OverBothChannels {

  private static final byte[] VALUE = new byte[1 << 20];

  /** Their replies exceed the queue's limit many times. */
  private static final int READS = 100;

  private final Queue<PeerResponse> answers = new ConcurrentLinkedQueue<>();

  @Test
  void anAnswerWithoutRoomIsBusyAndTheLaneGoesOn() {
    Queue<Reply> replies = new ConcurrentLinkedQueue<>();
    Queue<Reply> writes = new ConcurrentLinkedQueue<>();
    RequestHandler holding =
        (_, payload, reply) -> (payload.length == 1 ? replies : writes).add(reply);
    Queue<PeerResponse> answersToWrites = new ConcurrentLinkedQueue<>();
    try (var one = TestPeer.start(1);
        var two = TestPeer.start(2, holding)) {
      one.reaches(two);
      for (int i = 0; i < READS; i++) {
        one.lanes().request(2, new byte[1], answers::add);
        one.lanes().request(2, new byte[2], answersToWrites::add);
      }
      Await.until("all are there", () -> replies.size() + writes.size() == 2 * READS);
      replies.forEach(reply -> reply.send(VALUE));
      writes.forEach(reply -> reply.send(new byte[Reply.CERTAIN_BYTES_MAX]));
      one.lanes().send(2, Messages.heartbeat(7));

      Await.until("all have an answer", () -> answers.size() + answersToWrites.size() == 2 * READS);
      answersToWrites.forEach(
          peerResponse -> assertInstanceOf(PeerResponse.Replied.class, peerResponse));
      assertTrue(answers.contains(new PeerResponse.Busy()));
      assertTrue(answers.stream().anyMatch(PeerResponse.Replied.class::isInstance));
      assertTrue(answers.stream().noneMatch(PeerResponse.Lost.class::isInstance));
      Await.until("the heartbeat is there", () -> two.rounds().contains(7L));
      assertEquals(0, one.counters().lanesClosed.sum());
    }
  }

  /**
   * A write was carried out: if its client were told that the node is busy, it would write twice.
   */
  @Test
  void anAnswerToAWriteWithoutRoomIsReplacedByItsShorterOne() {
    Queue<Reply> writes = new ConcurrentLinkedQueue<>();
    try (var one = TestPeer.start(1);
        var two = TestPeer.start(2, (_, _, reply) -> writes.add(reply))) {
      one.reaches(two);
      for (int i = 0; i < READS; i++) {
        one.lanes().request(2, new byte[1], answers::add);
      }
      Await.until("all are there", () -> writes.size() == READS);
      writes.forEach(reply -> reply.send(VALUE, new byte[] {7}));
      Await.until("all have an answer", () -> answers.size() == READS);
      List<Integer> lengths =
          answers.stream()
              .map(each -> assertInstanceOf(PeerResponse.Replied.class, each).payload().length)
              .distinct()
              .sorted()
              .toList();
      assertEquals(List.of(1, VALUE.length), lengths);
    }
  }

  @Test
  void aRequestWithoutRoomIsBusyAndSmallOnesGoOn() throws Exception {
    try (var one = TestPeer.start(1);
        var two = new ScriptedPeer(2)) {
      one.lanes().setAddress(2, two.address());
      PeerChannel swift = two.next(Hello.Purpose.SWIFT);
      Await.until("both lanes", () -> one.counters().lanesOpened.sum() == 2);
      // Larger than the socket's buffers: it fills the queue, as the other side reads nothing.
      one.lanes().request(2, new byte[Peers.PAYLOAD_BYTES_MAX], answers::add);
      one.lanes().request(2, VALUE, answers::add);
      assertEquals(new PeerResponse.Busy(), answers.poll());
      one.lanes().request(2, new byte[1], answers::add);
      assertEquals(FrameType.REQUEST, ScriptedPeer.read(swift).type());
    }
  }
}
