package dev.kvorum.kvnode.http.usage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.access.RateLimits;
import dev.kvorum.kvnode.admission.Allowance;
import dev.kvorum.kvnode.clock.FakeClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PacedOutputTest {
  @Test
  void aWatchSendsAtTheRateAndLeavesRoomForRequests() throws IOException {
    var clock = new FakeClock();
    var allowance = new Allowance(new RateLimits(0, 1000), clock);
    List<Integer> flushed = new ArrayList<>();
    var client =
        new ByteArrayOutputStream() {
          @Override
          public void flush() {
            flushed.add(size());
            assertEquals(Optional.empty(), allowance.admit(0));
          }
        };
    new PacedOutput(
            new CountedOutput(client, bytes -> allowance.take(0, bytes)),
            allowance::spareBytes,
            time -> clock.passMillis(time.toMillis()))
        .write(new byte[1200]);
    assertEquals(List.of(500, 750, 1000), flushed);
    assertEquals(1200, client.size());
  }
}
