package dev.kvorum.kvnode.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WatchesTest {
  private final HistoryStore store = new HistoryStore(64);
  private final HeapBudget heap = HeapBudget.ofHeap(54 << 20);
  private final HeapAccount account = heap.account(HeapShare.WATCHES);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicInteger encodings = new AtomicInteger();
  private final Watches watches =
      new Watches(
          new WatchContext(
              store,
              threads,
              Clock.SYSTEM,
              _ -> (_, _) -> encodings.incrementAndGet(),
              new WatchContext.Limits(256, 10_000)),
          heap);
  private final List<Client> clients = new ArrayList<>();

  @AfterEach
  void aDropEndsAllWatchesAndFreesTheirMemory() throws Exception {
    store.reshard(0);
    for (Client client : clients) {
      client.expect("KEYSPACE_NOT_FOUND");
    }
    threads.close();
    assertEquals(0, account.usedBytes());
  }

  @Test
  void watchesShareOneReaderForEachShardAndOneEncoding() throws Exception {
    for (int i = 0; i < 300; i++) {
      fromNow("a");
    }
    store.put("a", 1);
    for (Client client : clients) {
      client.expect("a 1");
    }
    assertTrue(store.readers() <= 64, () -> store.readers() + " readers");
    assertEquals(0, store.ownReads.get());
    assertEquals(2, encodings.get(), "one measures, one writes");
  }

  /** A client gives a watch up for good when it is told that the keyspace is gone. */
  @Test
  void theWatchesOfARetiredKeyspaceEndSoThatTheirClientsConnectAgain() throws Exception {
    store.put("a", 1);
    Client following = fromNow("");
    store.beforeScan = store::retire;
    Client listing = start("", ChangeStream::beginWithList);
    clients.clear();

    following.expect("ended");
    listing.expect("ended");
  }

  @Test
  void eachWatchGetsTheKeysOfItsPrefixWhateverWasWatchedBefore() throws Exception {
    List<String> prefixes = List.of("abcd", "abc", "abd", "a", "b", "");
    for (String added : prefixes) {
      fromNow(added);
      for (String key : List.of("abcde", "abce", "abd", "ac", "b", "c")) {
        long version = store.put(key, 1);
        for (int i = 0; i < clients.size(); i++) {
          if (key.startsWith(prefixes.get(i))) {
            clients.get(i).expect(key + " " + version);
          }
        }
      }
    }
  }

  @Test
  void watchesFromTheStartWaitTheirTurnAndReserveBeforeTheyRead() throws Exception {
    for (char key = 'a'; key < 'm'; key++) {
      store.put("" + key, 500_000);
    }
    var reserved = new LongSummaryStatistics();
    var reservedForPages = new LongSummaryStatistics();
    store.beforeScan =
        () -> {
          reserved.accept(account.usedBytes());
          reservedForPages.accept(watches.memory().ownPages().used());
        };
    for (int i = 0; i < 300; i++) {
      start("", ChangeStream::beginWithList);
    }
    for (Client client : clients) {
      for (int i = 0; i < 12; i++) {
        client.expect((char) ('a' + i) + " " + (i + 1));
      }
      client.expect("listed");
    }
    assertEquals(300 * 13, reserved.getCount(), "no page is read in vain");
    assertTrue(reservedForPages.getMin() >= WatchMemory.READ_BYTES, reservedForPages::toString);
    // On a heap of this size, only one watch may read at a time.
    assertTrue(reservedForPages.getMax() < 2L * WatchMemory.READ_BYTES, reservedForPages::toString);
    // One read may overdraw the share when watches that start meanwhile have filled it.
    assertTrue(
        reserved.getMax() <= account.limitBytes() + WatchMemory.READ_BYTES, reserved::toString);
  }

  @Test
  void aSlowClientHoldsNobodyUpAndCatchesUpByItself() throws Exception {
    Client fast = fromNow("");
    Client slow = fromNow("");
    slow.reads = new CompletableFuture<>();
    for (int i = 0; i < 10; i++) {
      fast.expect("a " + store.put("a", 5_000));
    }
    slow.reads.complete(true);
    for (int i = 1; i <= 10; i++) {
      slow.expect("a " + i);
    }
    assertTrue(store.ownReads.get() > 0);
    String next = "b " + store.put("b", 1);
    fast.expect(next);
    slow.expect(next);
  }

  @Test
  void aFeedThatIsBehindAClientTellsItNoOlderState() throws Exception {
    Client early = fromNow("");
    var read = new CompletableFuture<Boolean>();
    var goOn = new CompletableFuture<Boolean>();
    store.afterSharedRead =
        () -> {
          read.complete(true);
          goOn.join();
        };
    store.put("a", 1);
    read.get();
    store.put("a", 1);
    Client late = fromNow("");
    goOn.complete(true);
    store.put("a", 1);
    early.expect("a 1", "a 2", "a 3");
    late.expect("a 3");
  }

  @Test
  void aWatchGoesOnThroughMergesAndSplits() throws Exception {
    Client client = fromNow("");
    for (int shards : List.of(2, 5)) {
      store.reshard(shards);
      for (char key = 'a'; key < 'm'; key++) {
        client.expect(key + " " + store.put("" + key, 1));
      }
    }
  }

  @Test
  void withoutRoomNewWatchesAreRefusedAndOthersGoOn() throws Exception {
    Client client = fromNow("");
    account.add(account.limitBytes());
    List<ChangeStream> inReserve =
        Stream.generate(
                () -> watches.open("default", new byte[0], WatchedChanges.LATEST, () -> false))
            .limit(100)
            .flatMap(Optional::stream)
            .toList();
    assertEquals(
        account.limitBytes() / 32 / WatchMemory.WATCH_BYTES,
        inReserve.size(),
        "a quarter of the reserve");
    inReserve.forEach(ChangeStream::close);
    client.expect("a " + store.put("a", 1));
    assertEquals(0, store.ownReads.get(), "small pages are still shared");
    client.expect("a " + store.put("a", 1 << 20));
    account.release(account.limitBytes());
    fromNow("");
  }

  private Client fromNow(String prefix) throws Exception {
    Client client = start(prefix, ChangeStream::beginNow);
    client.begun.get();
    return client;
  }

  private Client start(String prefix, Consumer<ChangeStream> begin) {
    var client = new Client();
    clients.add(client);
    threads.execute(
        () -> {
          try (var stream =
              watches
                  .open(
                      "default",
                      prefix.getBytes(StandardCharsets.UTF_8),
                      WatchedChanges.LATEST,
                      () -> false)
                  .orElseThrow()) {
            begin.accept(stream);
            stream.run(client);
            client.told.add("ended");
          } catch (IOException | RuntimeException e) {
            client.begun.completeExceptionally(e);
            client.told.add(e.toString());
          }
        });
    return client;
  }

  private static final class Client implements WatchClient {
    final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    volatile CompletableFuture<Boolean> reads = CompletableFuture.completedFuture(true);

    void expect(String... events) throws InterruptedException {
      for (String event : events) {
        assertEquals(event, told.poll(30, TimeUnit.SECONDS));
      }
    }

    @Override
    public void change(KeyChange change, Optional<WatchCursor> cursor) {
      reads.join();
      told.add(new String(change.key(), StandardCharsets.UTF_8) + " " + change.version());
    }

    @Override
    public void listed(WatchCursor cursor) {
      told.add("listed");
    }

    @Override
    public void idle(Optional<WatchCursor> cursor) {
      begun.complete(true);
    }

    @Override
    public void gone(Gone why) {
      told.add(why.name());
    }

    @Override
    public void flush() {}
  }
}
