package dev.kvorum.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.Route;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallQueueTest {
  private static final long TIMEOUT = 1000;

  private boolean hasSpareConnections = true;
  private final CallQueue queue = new CallQueue(() -> hasSpareConnections);

  private static AsyncCall<?> call(Operation operation, long start) {
    return call(operation, begun(operation, start, TIMEOUT));
  }

  private static AsyncCall<?> call(Operation operation, Begun begun) {
    return new AsyncCall<>(
        new KeyspaceCalls(
            "shop",
            null,
            new CallSettings(
                Duration.ZERO,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                ContextLoader.current(),
                warning -> {})),
        operation,
        begun,
        Optional.empty(),
        Reply::isSuccess);
  }

  private static BlockingCall blocking(Operation operation, long shard) {
    return new BlockingCall(
        null, operation, begun(operation, 0, TIMEOUT), new Route(null, 0, shard));
  }

  private static Begun begun(Operation operation, long start, long timeout) {
    return new Begun(
        CallSubject.of(operation), start, start + timeout, Map.of(), RateLimitWait.WITHIN_TIMEOUT);
  }

  /** The next batch, whose request ends at once. */
  private List<QueuedCall> take() {
    Optional<Lane.Batch> batch = queue.take();
    batch.ifPresent(queue::end);
    return batch.map(taken -> taken.calls).orElse(List.of());
  }

  /** The next batch at that time, whose request stays under way. */
  private List<QueuedCall> takeAt(long nanos) {
    queue.at(nanos).tick();
    return queue.take().map(taken -> taken.calls).orElse(List.of());
  }

  private BlockingCall addWaiting(Operation operation) {
    BlockingCall call = blocking(operation, 1);
    assertEquals(Optional.empty(), queue.beginOrAdd(call));
    return call;
  }

  private static Operation put(String key, int bytes, Option... options) {
    return Operation.put(Operation.utf8(key), new byte[bytes], Condition.always(), options);
  }

  private QueuedCall add(Operation operation, long start) {
    AsyncCall<?> call = call(operation, start);
    assertTrue(queue.offer(call));
    return call;
  }

  private List<QueuedCall> finish(QueuedCall call) {
    List<QueuedCall> dropped = new ArrayList<>();
    queue.finish(call, dropped);
    return dropped;
  }

  @Test
  void aKeyHasOneCallUnderWay() {
    var first = add(put("a", 1), 0);
    var second = add(put("a", 1), 0);
    var other = add(put("b", 1), 0);
    assertEquals(List.of(first, other), take());
    assertEquals(List.of(), take());
    first.end(new NotDoneException("refused"));
    assertEquals(List.of(), finish(first));
    assertEquals(List.of(second), take());
  }

  @Test
  void anUnknownWriteDropsTheQueuedWritesOfItsKeyButNotTheReads() {
    var lost = add(put("a", 1), 0);
    var write = add(put("a", 1), 0);
    var read = add(Operation.get(Operation.utf8("a")), 0);
    var last = add(put("a", 1), 0);
    assertEquals(List.of(lost), take());
    lost.end(new OutcomeUnknownException("lost"));
    assertEquals(List.of(write, last), finish(lost));
    assertEquals(List.of(read), take());
    finish(read);
    assertEquals(List.of(), take());
    assertEquals(0, queue.waitingCalls());
  }

  /** Ends each call of the next batch with a result, and returns how many there were. */
  private int serveNext(int attempts) {
    return serveNext(attempts, 0);
  }

  private int serveNext(int attempts, int valueBytes) {
    var reply =
        new Reply(
            200,
            Optional.empty(),
            new byte[valueBytes],
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty());
    List<QueuedCall> batch = take();
    for (QueuedCall call : batch) {
      call.end(reply, attempts);
      finish(call);
    }
    return batch.size();
  }

  private void addPuts(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      add(put(bytes + "/" + i, bytes), 0);
    }
  }

  @Test
  void batchesGrowOnlyWhileNodesServeThemAtTheFirstAttempt() {
    addPuts(1000, 1);
    assertEquals(List.of(8, 16, 32), List.of(serveNext(1), serveNext(1), serveNext(2)));
    assertEquals(32, serveNext(1));
    queue.at(Duration.ofSeconds(1).toNanos());
    assertEquals(8, serveNext(1));
  }

  @Test
  void largeValuesFillTheFirstBatchSooner() {
    addPuts(10, 20 << 10);
    assertEquals(2, serveNext(1));
  }

  @Test
  void batchesOfReadsShrinkWhileTheirValuesAreLarge() {
    assertTrue(queue.beginOrAdd(blocking(get("first"), 1)).isPresent());
    for (int i = 0; i < 1000; i++) {
      addWaiting(get("k" + i));
    }
    queue.at(Lane.PATIENCE_NANOS).tick();
    assertEquals(8, serveNext(1, 1 << 20));
    List<Integer> sizes = IntStream.range(0, 20).mapToObj(i -> serveNext(1, 1 << 20)).toList();
    assertEquals(4, sizes.get(19), sizes::toString);

    sizes = IntStream.range(0, 6).mapToObj(i -> serveNext(1, 10)).toList();
    assertTrue(sizes.get(5) > 32, sizes::toString);
  }

  private static Operation get(String key) {
    return Operation.get(Operation.utf8(key));
  }

  @Test
  void aBatchHasAtMost256LinesAnd900KiB() {
    addPuts(1000, 0);
    while (queue.waitingCalls() > 0) {
      serveNext(1);
    }
    addPuts(256, 1);
    addPuts(44, 100 << 10);
    assertEquals(256, take().size());
    List<Operation> large = take().stream().map(call -> call.operation).toList();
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
            Operation.delete(key, Condition.ifMatch('"' + "7".repeat(21) + '"')),
            Operation.add(key, 1, Condition.always(), Option.min(2), Option.max(1)))) {
      assertFalse(call(operation, 0).isJoinable, operation::toString);
    }
    var before = add(put("a", 1, Option.noTtl()), 0);
    var joined = add(put("b", 1, Option.ttl(Duration.ofSeconds(1))), 0);
    var alone = add(put("c", 1 << 20), 0);
    var after = add(put("d", 1), 0);
    assertEquals(List.of(before, joined, after), take());
    assertEquals(List.of(alone), take());
  }

  @Test
  void joinedCallsDoNotWaitBehindThoseThatEachNeedARequest() {
    addPuts(10, 1 << 20);
    assertEquals(1, takeAt(0).size());
    var small = add(put("a", 1), 0);
    assertTrue(List.of(takeAt(0), takeAt(0)).contains(List.of(small)));
  }

  @Test
  void noCallLosesMoreThanATwentiethOfItsTimeToItsBatch() {
    var random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      Operation put = put("k" + i, 1);
      long timeout = 1L + random.nextInt(1000);
      assertTrue(queue.offer(call(put, begun(put, random.nextInt(100) - timeout, timeout))));
    }
    int batches = 0;
    for (List<QueuedCall> batch = take(); !batch.isEmpty(); batch = take()) {
      batches++;
      long end = batch.stream().mapToLong(call -> call.begun.deadlineNanos()).min().orElseThrow();
      for (QueuedCall call : batch) {
        assertTrue(call.begun.deadlineNanos() - end <= call.begun.timeoutNanos() / 20);
      }
    }
    assertTrue(batches < 500, batches + " batches");
  }

  @Test
  void anOldCallDoesNotShortenTheTimeOfANewOneAndExpiresInTheQueue() {
    var old = add(put("a", 1), 0);
    var behind = add(put("a", 1), 0);
    var young = add(put("b", 1), TIMEOUT / 2);
    assertEquals(List.of(old), take());
    assertEquals(List.of(), queue.at(TIMEOUT / 4 * 3).expire());
    assertEquals(List.of(behind), queue.at(TIMEOUT / 10 * 9).expire());
    finish(old);
    assertEquals(List.of(young), take());
    assertEquals(List.of(), take());
  }

  @Test
  void callsGatherBehindTheRequestOfTheirOwnLaneOnly() {
    Lane.Batch first = queue.beginOrAdd(blocking(put("a", 1), 1)).orElseThrow();
    var behind = List.of(addWaiting(put("b", 1)), addWaiting(put("c", 1)));

    assertTrue(queue.beginOrAdd(blocking(put("d", 1), 2)).isPresent());
    assertTrue(queue.beginOrAdd(blocking(Operation.get(new byte[] {'a'}), 1)).isPresent());
    assertEquals(List.of(), take());
    queue.end(first);
    assertEquals(behind, take());
    assertTrue(queue.beginOrAdd(blocking(put("a", 1), 1)).isPresent());
  }

  @Test
  void aSlowRequestIsPassedEverLaterAndOnlyWithSpareConnections() {
    long patience = Lane.PATIENCE_NANOS;
    assertTrue(queue.beginOrAdd(blocking(put("a", 1), 1)).isPresent());
    var second = addWaiting(put("b", 1));
    assertEquals(List.of(), takeAt(patience - 1));
    assertEquals(List.of(second), takeAt(patience));

    var third = addWaiting(put("c", 1));
    assertEquals(List.of(), takeAt(3 * patience - 1));
    hasSpareConnections = false;
    assertEquals(List.of(), takeAt(3 * patience));
    hasSpareConnections = true;
    assertEquals(List.of(third), takeAt(3 * patience));
  }

  @Test
  void requestsThatStayUnderWayDoNotSlowDownALaneWhoseOtherRequestsEnd() {
    for (int i = 0; i < 20; i++) {
      long now = i * Lane.PATIENCE_NANOS;
      assertTrue(queue.at(now).beginOrAdd(blocking(put("locked" + i, 1), 1)).isPresent());
      var free = addWaiting(put("free" + i, 1));
      queue.at(now + Lane.PATIENCE_NANOS).tick();
      assertEquals(List.of(free), take());
    }
  }

  @Test
  void afterSeveralUnansweredRequestsACallThatIsAloneGoesAsABatch() {
    List<Lane.Batch> batches = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      if (i == 5) {
        queue.end(batches.get(4));
      }
      add(put("locked" + i, 1), 0);
      queue.at(Lane.PATIENCE_NANOS << i).tick();
      batches.add(queue.take().orElseThrow());
    }
    assertEquals(
        List.of(true, true, true, true, false, true),
        batches.stream().map(Lane.Batch::isSingleRequest).toList());
  }

  @Test
  void aBatchThatEndsTwiceCountsOnce() {
    Lane.Batch locked = queue.beginOrAdd(blocking(put("a", 1), 1)).orElseThrow();
    var second = addWaiting(put("b", 1));
    queue.end(locked);
    assertEquals(List.of(second), takeAt(0));
    queue.end(locked);
    addWaiting(put("c", 1));
  }

  @Test
  void aSecondWriteOfAKeyGoesAloneOrTakesTheNextBatch() {
    Lane.Batch first = queue.beginOrAdd(blocking(put("a", 1), 1)).orElseThrow();
    var one = addWaiting(put("a", 1));
    assertTrue(queue.shouldGoAlone(blocking(put("a", 1), 1)));
    assertFalse(queue.shouldGoAlone(blocking(put("b", 1), 1)));
    hasSpareConnections = false;
    assertFalse(queue.shouldGoAlone(blocking(put("a", 1), 1)));
    var two = addWaiting(put("a", 1));
    var other = addWaiting(put("b", 1));

    queue.end(first);
    assertEquals(List.of(one, other), take());
    assertEquals(List.of(two), take());
  }

  @Test
  void theQueueIsBoundedUntilCallsEnd() {
    Operation large = put("a", 1 << 20);
    int calls = 0;
    while (queue.offer(call(large, 0))) {
      assertTrue(++calls <= 32);
    }
    finish(take().get(0));
    assertTrue(queue.offer(call(large, 0)));
  }
}
