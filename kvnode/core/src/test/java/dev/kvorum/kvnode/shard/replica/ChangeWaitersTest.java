package dev.kvorum.kvnode.shard.replica;

import static dev.kvorum.kvnode.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.shard.replica.ChangeWaiters.WaitResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ChangeWaitersTest {
  private final ChangeWaiters waiters = new ChangeWaiters(Clock.SYSTEM);

  private void changed(String key, long version) {
    waiters.changed(List.of(bytes(key)), version);
  }

  private static long in(Duration time) {
    return System.nanoTime() + time.toNanos();
  }

  @Test
  void aChangeBeforeTheWaitIsNotMissed() {
    changed("a1", 5);
    try (var waiter = waiters.begin(KeyRange.prefix(bytes("a")))) {
      changed("b", 6);
      changed("a2", 7);
      changed("a3", 8);
      assertEquals(new WaitResult(6, false), waiter.await(in(Duration.ofMinutes(1))));
    }
  }

  @Test
  void aChangeOfAnotherKeyOnlyMovesTheVersion() {
    try (var waiter = waiters.begin(KeyRange.prefix(bytes("a")))) {
      changed("b", 6);
      assertEquals(new WaitResult(6, true), waiter.await(in(Duration.ofMillis(20))));
    }
  }

  @Test
  void anotherStateOfTheShardWakesAllWhateverItsVersion() throws Exception {
    waiters.reset(5);
    var begun = new CompletableFuture<Void>();
    var woken =
        CompletableFuture.supplyAsync(
            () -> {
              try (var waiter = waiters.begin(KeyRange.prefix(bytes("a")))) {
                begun.complete(null);
                return waiter.await(in(Duration.ofMinutes(1)));
              }
            });
    begun.get();
    waiters.reset(5);
    assertEquals(new WaitResult(5, false), woken.get());
  }
}
