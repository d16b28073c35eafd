package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InFlightForwardsTest {

  private final FakeClock clock = new FakeClock();
  private final List<Reply> waiting = new ArrayList<>();
  private final InFlightForwards inFlightForwards = new InFlightForwards(clock);
  private final RequestHandler handler =
      inFlightForwards.counting((_, _, reply) -> waiting.add(reply));

  @Test
  void aRequestIsInFlightUntilItsAnswerHasLeft() {
    handler.handle(1, new byte[0], _ -> {});
    handler.handle(2, new byte[0], _ -> {});
    clock.passMillis(1_000);
    waiting.get(0).send(new byte[0]);
    waiting.get(0).send(new byte[0]); // only the first counts
    clock.passMillis(1_000);
    assertFalse(inFlightForwards.areIdleFor(0));
    waiting.get(1).send(new byte[0]);
    assertFalse(inFlightForwards.areIdleFor(200_000_000));
    clock.passMillis(200);
    assertTrue(inFlightForwards.areIdleFor(200_000_000));
  }

  /** Otherwise an applied write whose long answer has no room is told as not done. */
  @Test
  void theShorterAnswerIsPassedOn() {
    List<byte[]> sent = new ArrayList<>();
    var both =
        new Reply() {
          @Override
          public void send(byte[] payload) {
            throw new AssertionError("without the shorter one");
          }

          @Override
          public void send(byte[] payload, byte[] shorter) {
            sent.addAll(List.of(payload, shorter));
          }
        };
    handler.handle(1, new byte[0], both);
    waiting.getFirst().send(new byte[2], new byte[1]);
    assertEquals(List.of(2, 1), sent.stream().map(each -> each.length).toList());
    assertTrue(inFlightForwards.areIdleFor(0));
  }

  @Test
  void anUnreadableRequestIsNotInFlight() {
    var broken =
        inFlightForwards.counting(
            (_, _, _) -> {
              throw new IllegalArgumentException("garbage");
            });
    assertThrows(IllegalArgumentException.class, () -> broken.handle(1, new byte[0], _ -> {}));
    assertTrue(inFlightForwards.areIdleFor(0));
  }
}
