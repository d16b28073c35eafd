package dev.kvorum.kvnode.shard.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OriginPlannerTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
"""
# engine,         source, split applied, step
LOST,             NONE,   true,  OPEN_WITHOUT_STATE
COMPLETE,         NONE,   false, OPEN
COMPLETE,         NONE,   true,  OPEN
HALF_TRANSFERRED, BEHIND, true,  WAIT
HALF_TRANSFERRED, READY,  false, RESUME_TRANSFER
HALF_TRANSFERRED, READY,  true,  RESUME_TRANSFER
HALF_TRANSFERRED, LOST,   false, REPORT_DAMAGE
UNMADE_CHILD,     NONE,   true,  BEGIN_IN_PARENT
UNMADE_CHILD,     BEHIND, false, WAIT
UNMADE_CHILD,     READY,  false, WAIT
UNMADE_CHILD,     READY,  true,  BEGIN_IN_PARENT
UNMADE_CHILD,     LOST,   true,  REPORT_DAMAGE
""")
  void aReplicaOpensOnlyWithAllItsKeysAndIsNeverMadeTwice(
      OriginPlanner.Content content,
      OriginPlanner.Source source,
      boolean isSplit,
      OriginPlanner.Step step) {
    Ancestry ancestry =
        isSplit ? Ancestry.NONE.awaiting(new Ancestry.Split(null, null)) : Ancestry.NONE;

    assertEquals(step, OriginPlanner.next(content, source, ancestry));
  }
}
