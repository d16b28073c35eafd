package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.raft.Message;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SendQueueTest {
  private final HeapAccount heap = HeapBudget.ofThisJvm().account(HeapShare.PEER_MESSAGES);

  @Test
  void theQueuesOfSlowNodesShareOneBudgetAndGiveItBack() {
    HeapAccount small = new HeapBudget(10 << 20).account(HeapShare.PEER_MESSAGES);
    List<SendQueue> queues =
        IntStream.range(0, 4).mapToObj(_ -> new SendQueue(8 << 20, small)).toList();
    for (SendQueue queue : queues) {
      while (queue.offer(append(10_000)) == SendQueue.Offered.TAKEN) {
        assertTrue(small.usedBytes() <= small.limitBytes());
      }
      assertTrue(queue.queuedBytes() > 200_000, "the queues before have left room");
    }
    for (SendQueue queue : queues) {
      queue.close(_ -> {});
      queue.release(10_000);
      assertEquals(SendQueue.Offered.CLOSED, queue.offer(append(1 << 20)));
    }
    assertEquals(0, small.usedBytes());
  }

  @Test
  void eachProducersOrderIsKept() throws Exception {
    var sendQueue = new SendQueue(Long.MAX_VALUE / 2, heap);
    int producers = 4;
    int each = 50_000;
    for (int p = 0; p < producers; p++) {
      int producer = p;
      Thread.ofPlatform()
          .daemon()
          .start(
              () -> {
                for (int i = 0; i < each; i++) {
                  sendQueue.offer(
                      OutgoingMessage.Raft.of(Messages.heartbeat((long) producer << 32 | i)));
                }
              });
    }
    int[] next = new int[producers];
    var taken = new AtomicInteger();
    while (taken.get() < producers * each) {
      sendQueue.await();
      sendQueue.drain(
          item -> {
            long round = ((Message.Heartbeat) ((OutgoingMessage.Raft) item).message()).round();
            assertEquals(next[(int) (round >> 32)]++, (int) round);
            taken.incrementAndGet();
          });
    }
  }

  @Test
  void aFullQueueRefusesLowPriorityMessagesFirst() {
    var sendQueue = new SendQueue(10_000, heap);
    assertEquals(SendQueue.Offered.TAKEN, sendQueue.offer(append(9_950)));
    assertEquals(SendQueue.Offered.FULL, sendQueue.offer(append(1)));
    assertEquals(
        SendQueue.Offered.TAKEN, sendQueue.offer(OutgoingMessage.Raft.of(Messages.heartbeat(1))));
  }

  @Test
  void bytesCountUntilTheyAreWritten() {
    var sendQueue = new SendQueue(10_000, heap);
    OutgoingMessage item = append(9_950);
    sendQueue.offer(item);
    sendQueue.drain(_ -> {});
    assertEquals(SendQueue.Offered.FULL, sendQueue.offer(append(1)));
    sendQueue.release(item.bytes());
    assertEquals(SendQueue.Offered.TAKEN, sendQueue.offer(append(1)));
  }

  @Test
  void oneMessageOfAnySizeFitsIntoAnEmptyQueue() {
    assertEquals(SendQueue.Offered.TAKEN, new SendQueue(10, heap).offer(append(1 << 20)));
  }

  @Test
  void aClosedQueuePassesOnItsMessagesAndTakesNoMore() {
    var sendQueue = new SendQueue(10_000, heap);
    sendQueue.offer(append(1));
    List<OutgoingMessage> left = new ArrayList<>();
    sendQueue.close(left::add);
    assertEquals(1, left.size());
    assertEquals(SendQueue.Offered.CLOSED, sendQueue.offer(append(1)));
    assertThrows(ClosedChannelException.class, sendQueue::await);
    sendQueue.close(left::add);
    assertEquals(1, left.size());
  }

  private static OutgoingMessage append(int bytes) {
    return OutgoingMessage.Raft.of(Messages.append(1, bytes));
  }
}
