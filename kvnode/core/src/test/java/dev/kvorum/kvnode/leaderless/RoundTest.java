package dev.kvorum.kvnode.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class RoundTest {

  private final Round<String> round = new Round<>(List.of(1L, 2L, 3L), 2);

  @Test
  void itAsksAsManyAsAreNeededAndAnotherForEachThatFails() {
    assertEquals(List.of(1L, 2L), round.begin());
    assertEquals(List.of(3L), round.failed());
    round.answered(2, "yes");
    assertFalse(round.hasEnough());
    assertFalse(round.isOver());
    round.answered(3, "no");
    assertTrue(round.hasEnough());
    assertEquals(List.of(2L, 3L), List.copyOf(round.answers().keySet()));
  }

  @Test
  void itIsOverWhenNobodyIsLeftToAsk() {
    round.begin();
    assertEquals(List.of(3L), round.hedge());
    assertEquals(List.of(), round.failed());
    assertEquals(List.of(), round.failed());
    assertFalse(round.isOver());
    round.answered(3, "alone");
    assertTrue(round.isOver());
    assertFalse(round.hasEnough());
  }
}
