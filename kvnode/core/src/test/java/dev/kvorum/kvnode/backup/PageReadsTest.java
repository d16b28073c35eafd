package dev.kvorum.kvnode.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PageReadsTest {
  @Test
  void aSmallBusyNodeReadsOneSmallPageAtATime() {
    HeapBudget heap = HeapBudget.ofHeap(48 << 20);
    HeapAccount requests = heap.account(HeapShare.REQUESTS);
    requests.add(requests.limitBytes());
    var reads = new PageReads(heap);
    List<CutReply> replies = new ArrayList<>();
    reads.read(
        RowPage.BYTES_MAX,
        bytes -> {
          assertEquals(256 << 10, bytes);
          reads.read(1, _ -> new CutReply.Done(), replies::add);
          return new CutReply.Done();
        },
        replies::add);
    assertInstanceOf(CutReply.Failed.class, replies.getFirst());
    assertInstanceOf(CutReply.Done.class, replies.getLast());
    assertEquals(requests.limitBytes(), requests.usedBytes());
  }
}
