package dev.kvorum.kvnode.fair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.heap.HeapBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class FairPoolTest {

  private final HeapBudget heap = new HeapBudget(1 << 20);
  private final Requester noisy = requester("noisy", "a");
  private final Requester quiet = requester("quiet", "a");

  @Test
  void oneTenantMayTakeAllButTheReserve() {
    FairPool pool = pool(100, 8);
    assertEquals(100, takeAll(pool, noisy));
    assertEquals(4, takeAll(pool, requester("noisy", "b")));
    assertEquals(0, takeAll(pool, requester("noisy", "c")));
    assertEquals(4, takeAll(pool, quiet));
    assertEquals(0, takeAll(pool, requester("third", "a")));
    pool.release(quiet, 4);
    assertEquals(0, takeAll(pool, noisy));
    assertEquals(4, takeAll(pool, requester("third", "a")));
  }

  @Test
  void aUserGainsNothingFromManyKeyspaces() {
    FairPool pool = pool(6, 0);
    for (String keyspace : List.of("a", "b", "c", "d")) {
      assertTrue(pool.tryReserve(requester("noisy", keyspace), 1));
    }
    assertTrue(pool.tryReserve(quiet, 2));
    var first = pool.enqueue(requester("noisy", "b"), 1);
    var second = pool.enqueue(requester("noisy", "e"), 1);
    var third = pool.enqueue(quiet, 1);
    pool.release(noisy, 1);
    assertEquals(List.of(false, false, true), granted(first, second, third));
    third.close();
    assertEquals(List.of(false, true), granted(first, second));
  }

  @Test
  void tenantsThatHoldTheSameTakeTurns() {
    FairPool pool = pool(1, 0);
    var holder = pool.enqueue(noisy, 1);
    var second = pool.enqueue(noisy, 1);
    var third = pool.enqueue(quiet, 1);
    holder.close();
    assertEquals(List.of(false, true), granted(second, third));
  }

  @Test
  void aHeavyTenantDoesNotPassALightOneThatWaits() {
    FairPool pool = pool(10, 0);
    assertTrue(pool.tryReserve(noisy, 8));
    try (var _ = pool.enqueue(quiet, 5)) {
      assertFalse(pool.tryReserve(noisy, 1));
    }
    assertTrue(pool.tryReserve(noisy, 1));
  }

  @Test
  void onlyAnOutweighedTenantTakesBackAndNoMoreThanItNeeds() {
    FairPool pool = pool(3, 0);
    List<Requester> slow = new ArrayList<>();
    List<Integer> cutOff = new ArrayList<>();
    for (int client : List.of(0, 1, 2)) {
      slow.add(
          new Requester(
              noisy.tenant(),
              () -> {
                pool.release(slow.get(client), 1);
                return cutOff.add(client);
              }));
      assertTrue(pool.tryReserve(slow.getLast(), 1));
    }
    assertFalse(pool.reserve(noisy, 1, System.nanoTime() + 30_000_000));
    assertTrue(pool.claim(quiet, 1, Duration.ofHours(1)));
    assertFalse(pool.claim(quiet, 1, Duration.ofHours(1)));
    assertEquals(List.of(0), cutOff);
  }

  @Test
  void aSlowClientOfALightUserIsNotCutOffForAHeavyOne() {
    FairPool pool = pool(10, 0);
    assertTrue(pool.tryReserve(noisy, 9));
    assertTrue(pool.tryReserve(new Requester(new Tenant("slow", "a"), () -> fail("cut off")), 1));
    assertFalse(pool.reserve(quiet, 1, System.nanoTime() + 30_000_000));
  }

  @Test
  void aTurnIsListedUntilAnyThreadClosesIt() {
    var turn = pool(10, 0).enqueue(quiet, 3);
    assertEquals(Map.of(quiet.tenant(), Map.of("things", 3L)), heap.holdings());
    CompletableFuture.runAsync(turn::close).join();
    turn.close();
    assertEquals(Map.of(), heap.holdings());
  }

  @Test
  void aRequestThatHasTimedOutGetsNothingLater() {
    FairPool pool = pool(1, 0);
    assertTrue(pool.tryReserve(noisy, 1));
    assertFalse(pool.reserve(quiet, 1, System.nanoTime()));
    pool.release(noisy, 1);
    assertEquals(1, takeAll(pool, noisy));
  }

  private FairPool pool(int max, int reserve) {
    return new FairPool(heap.ledger("things"), PoolSize.ofPlaces(max, reserve), Clock.SYSTEM);
  }

  private static int takeAll(FairPool pool, Requester requester) {
    int taken = 0;
    while (pool.tryReserve(requester, 1)) {
      taken++;
    }
    return taken;
  }

  private static List<Boolean> granted(FairPool.Turn... turns) {
    return Stream.of(turns).map(turn -> turn.await(System.nanoTime())).toList();
  }

  private static Requester requester(String user, String keyspace) {
    return new Requester(new Tenant(user, keyspace), () -> false);
  }
}
