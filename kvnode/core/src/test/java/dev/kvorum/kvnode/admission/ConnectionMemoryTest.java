package dev.kvorum.kvnode.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapBudget;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A flood has all lasting places that others leave. */
class ConnectionMemoryTest {
  private static final int LASTING = 64;

  private ConnectionMemory memory;

  @ParameterizedTest
  @ValueSource(ints = {ConnectionMemory.PLAIN_BYTES, ConnectionMemory.TLS_BYTES})
  void aUsersOtherConnectionsDoNotKeepItsWatchOut(int bytesEach) {
    for (int before = 0; before < 20; before++) {
      for (int after = 0; after < 20; after++) {
        for (int known = 0; known <= LASTING - before; known++) {
          memory =
              new ConnectionMemory(new HeapBudget(1 << 30), bytesEach, LASTING, Integer.MAX_VALUE);
          connect("quiet", before);
          connect("noisy", known);
          connectWithoutRequest(LASTING - before - known);
          connect("quiet", after);
          IntStream.range(0, 10).forEach(_ -> watch("noisy"));

          assertTrue(
              watch("quiet").filter(ConnectionMemory.Place::isLasting).isPresent(),
              "%d connections before %d of the flood, and %d after"
                  .formatted(before, known, after));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {ConnectionMemory.PLAIN_BYTES, ConnectionMemory.TLS_BYTES})
  void watchesLeaveSparePlacesAndGiveTheirsBack(int bytesEach) {
    memory = new ConnectionMemory(new HeapBudget(1 << 30), bytesEach, LASTING, Integer.MAX_VALUE);
    connect("noisy", LASTING);
    int spare = memory.connectionsMax() - LASTING;

    for (int round = 0; round < 2; round++) {
      var watches =
          IntStream.range(0, 100).boxed().flatMap(user -> watch("user" + user).stream()).toList();

      assertEquals(spare / 2 + spare / 4, watches.size());
      watches.forEach(ConnectionMemory.Place::release);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {ConnectionMemory.PLAIN_BYTES, ConnectionMemory.TLS_BYTES})
  void aConnectionWhoseWatchHasEndedLeavesTheReserveToTheNextWatch(int bytesEach) {
    memory = new ConnectionMemory(new HeapBudget(1 << 30), bytesEach, LASTING, Integer.MAX_VALUE);
    connect("noisy", LASTING);
    var watches =
        IntStream.range(0, 100).boxed().flatMap(user -> watch("user" + user).stream()).toList();
    assertEquals(Optional.empty(), watch("late"));

    watches.getLast().endWatch();

    assertFalse(watches.getLast().isLasting());
    assertTrue(watch("late").isPresent());
    watches.getLast().release();
    assertEquals(Optional.empty(), watch("later"), "the place was given back only once");
  }

  private void connectWithoutRequest(int count) {
    IntStream.range(0, count).forEach(_ -> memory.take(Duration.ZERO));
  }

  private void connect(String user, int count) {
    for (int i = 0; i < count; i++) {
      var place = memory.take(Duration.ZERO);
      place.assign(requester(user));
      if (!place.isLasting()) {
        place.release();
      }
    }
  }

  private Optional<ConnectionMemory.Place> watch(String user) {
    var place = memory.take(Duration.ZERO);
    place.assign(requester(user));
    if (place.tryAdmitWatch(requester(user))) {
      return Optional.of(place);
    }
    place.release();
    return Optional.empty();
  }

  private static Requester requester(String user) {
    return new Requester(new Tenant(user, "default"), () -> false);
  }
}
