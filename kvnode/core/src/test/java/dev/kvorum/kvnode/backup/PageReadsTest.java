package dev.kvorum.kvnode.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class PageReadsTest {
  @Test
  void aSmallBusyNodeReadsOneSmallPageAtATimeAndLetsALimitedNumberWait() throws Exception {
    HeapBudget heap = HeapBudget.ofHeap(48 << 20);
    HeapAccount requests = heap.account(HeapShare.REQUESTS);
    requests.add(requests.limitBytes());
    var reads = new PageReads(heap);
    List<CutReply> replies = new CopyOnWriteArrayList<>();
    List<Thread> others = new ArrayList<>();

    reads.read(
        RowPage.BYTES_MAX,
        bytes -> {
          assertEquals(256 << 10, bytes);
          for (int i = 0; i <= PageReads.WAITING_MAX; i++) {
            Thread other =
                Thread.startVirtualThread(
                    () -> reads.read(1, _ -> new CutReply.Done(), replies::add));
            others.add(other);
            while (other.isAlive() && other.getState() != Thread.State.WAITING) {
              Thread.yield();
            }
          }
          assertEquals(1, replies.size());
          return new CutReply.Done();
        },
        replies::add);
    for (Thread other : others) {
      other.join();
    }

    assertInstanceOf(CutReply.Failed.class, replies.getFirst());
    assertEquals(1 + PageReads.WAITING_MAX, Collections.frequency(replies, new CutReply.Done()));
    assertEquals(requests.limitBytes(), requests.usedBytes());
  }
}
