package dev.kvorum.kvnode.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class RoundTripsTest {

  private final RoundTrips roundTrips = new RoundTrips();

  @Test
  void aFewSamplesTellNothing() {
    record(7, 500);
    assertEquals(0, roundTrips.nanosTo(1));
    record(1, 900);
    assertEquals(500, roundTrips.nanosTo(1));
  }

  @Test
  void aShorterWayCountsAtOnceAndALongerOneAfterAllSamples() {
    record(40, 900);
    record(1, 500);
    record(31, 900);
    assertEquals(500, roundTrips.nanosTo(1));
    record(1, 900);
    assertEquals(900, roundTrips.nanosTo(1));
  }

  @Test
  void aRemovedNodeIsForgotten() {
    record(8, 500);
    roundTrips.retain(List.of(2L));
    assertTrue(roundTrips.all().isEmpty());
  }

  private void record(int times, long nanos) {
    for (int i = 0; i < times; i++) {
      roundTrips.record(1, nanos);
    }
  }
}
