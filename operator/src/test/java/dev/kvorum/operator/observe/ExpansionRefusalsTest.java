package dev.kvorum.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExpansionRefusalsTest {

  private long now;
  private final ExpansionRefusals refusals = new ExpansionRefusals(() -> now);

  @Test
  void refusalIsRememberedForAWhileAndForThatSizeOnly() {
    refusals.note("a", "2Gi", "no resize");
    assertEquals(Optional.of("no resize"), refusals.of("a", "2Gi"));
    assertEquals(Optional.empty(), refusals.of("a", "3Gi"));
    assertEquals(Optional.empty(), refusals.of("b", "2Gi"));
    pass(ExpansionRefusals.FIRST);
    assertEquals(Optional.empty(), refusals.of("a", "2Gi"), "or nobody sees what was allowed");
  }

  @Test
  void repeatedRefusalsBackOffExponentially() {
    for (Duration lasts = ExpansionRefusals.FIRST;
        lasts.compareTo(ExpansionRefusals.LONGEST) <= 0;
        lasts = lasts.multipliedBy(2)) {
      refusals.note("a", "2Gi", "no resize");
      pass(lasts.minusNanos(1));
      assertEquals(Optional.of("no resize"), refusals.of("a", "2Gi"));
      pass(Duration.ofNanos(1));
      assertEquals(Optional.empty(), refusals.of("a", "2Gi"));
    }
    refusals.note("a", "2Gi", "no resize");
    pass(ExpansionRefusals.LONGEST);
    assertEquals(Optional.empty(), refusals.of("a", "2Gi"));
  }

  private void pass(Duration time) {
    now += time.toNanos();
  }
}
