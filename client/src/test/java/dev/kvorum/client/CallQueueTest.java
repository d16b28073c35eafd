package dev.kvorum.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.KeyspaceCalls.Begun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallQueueTest {
  private static final long TIMEOUT = 1000;

  private final CallQueue queue = new CallQueue();

  private static QueuedCall<?> call(Operation operation, long start) {
    return new QueuedCall<>(
        operation, new Begun("", true, start, start + TIMEOUT), Reply::isSuccess, Runnable::run);
  }

  private static Operation put(String key, int bytes, Option... options) {
    return Operation.put(Operation.utf8(key), new byte[bytes], Condition.always(), options);
  }

  private QueuedCall<?> add(Operation operation, long start) {
    QueuedCall<?> call = call(operation, start);
    assertTrue(queue.add(call));
    return call;
  }

  private List<QueuedCall<?>> finish(QueuedCall<?> call) {
    List<QueuedCall<?>> dropped = new ArrayList<>();
    queue.finish(call, dropped);
    return dropped;
  }

  @Test
  void aKeyHasOneCallUnderWay() {
    var first = add(put("a", 1), 0);
    var second = add(put("a", 1), 0);
    var other = add(put("b", 1), 0);
    assertEquals(List.of(first, other), queue.take());
    assertEquals(List.of(), queue.take());
    first.end(new NotDoneException("refused"));
    assertEquals(List.of(), finish(first));
    assertEquals(List.of(second), queue.take());
  }

  @Test
  void anUnknownWriteDropsTheQueuedWritesOfItsKeyButNotTheReads() {
    var lost = add(put("a", 1), 0);
    var write = add(put("a", 1), 0);
    var read = add(Operation.get(Operation.utf8("a")), 0);
    var last = add(put("a", 1), 0);
    assertEquals(List.of(lost), queue.take());
    lost.end(new OutcomeUnknownException("lost"));
    assertEquals(List.of(write, last), finish(lost));
    assertEquals(List.of(read), queue.take());
    finish(read);
    assertEquals(List.of(), queue.take());
    assertTrue(queue.isEmpty());
  }

  @Test
  void aBatchHasAtMost256LinesAnd900KiB() {
    for (int i = 0; i < 300; i++) {
      add(put("k" + i, i < 256 ? 1 : 100 << 10), 0);
    }
    assertEquals(256, queue.take().size());
    List<Operation> large = queue.take().stream().map(call -> call.operation).toList();
    assertEquals(6, large.size());
    assertTrue(BatchLines.request("shop", large).body().length <= 900 << 10);
  }

  @Test
  void whatABatchCannotCarryGoesAlone() {
    byte[] key = {'n'};
    for (Operation operation :
        List.of(
            put("", 1),
            put("k".repeat(1025), 1),
            put("large", 1 << 20),
            put("w", 1, Option.w(Replicas.ONE)),
            put("key", 1, Option.idempotencyKey("k")),
            put("ttl", 1, Option.ttl(Duration.ofMillis(999))),
            Operation.get(key, Option.consistency(Consistency.LEASE)),
            Operation.delete(key, Condition.ifMatch("7")),
            Operation.add(key, 1, Condition.always(), Option.min(2), Option.max(1)))) {
      assertFalse(call(operation, 0).isJoinable, operation::toString);
    }
    var before = add(put("a", 1, Option.noTtl()), 0);
    var joined = add(put("b", 1, Option.ttl(Duration.ofSeconds(1))), 0);
    var alone = add(put("c", 1 << 20), 0);
    add(put("d", 1), 0);
    assertEquals(List.of(before, joined), queue.take());
    assertEquals(List.of(alone), queue.take());
  }

  @Test
  void anOldCallDoesNotShortenTheTimeOfANewOneAndExpiresInTheQueue() {
    var old = add(put("a", 1), 0);
    var behind = add(put("a", 1), 0);
    var young = add(put("b", 1), TIMEOUT / 2);
    assertEquals(List.of(old), queue.take());
    assertEquals(List.of(), queue.expire(TIMEOUT / 4 * 3));
    assertEquals(List.of(behind), queue.expire(TIMEOUT / 10 * 9));
    finish(old);
    assertEquals(List.of(young), queue.take());
    assertEquals(List.of(), queue.take());
  }

  @Test
  void theQueueIsBoundedUntilCallsEnd() {
    Operation large = put("a", 1 << 20);
    int calls = 0;
    while (queue.add(call(large, 0))) {
      assertTrue(++calls <= 32);
    }
    finish(queue.take().get(0));
    assertTrue(queue.add(call(large, 0)));
  }
}
