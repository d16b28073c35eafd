package dev.kvorum.kvnode.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.mutants.DirectedTest.Result;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a test that ran and failed by an assertion catches a mutant. */
class DirectedTestTest {

  private static final ClassLoader ORIGINAL = DirectedTestTest.class.getClassLoader();
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Test
  void aTestFailsInTheClassesOfItsMutantOnly() {
    DirectedTest test = MutantCatchers.read().testOf(ClusterMutant.COUNTS_OLD_EPOCHS).orElseThrow();
    assertEquals(new Result.Passed(), test.run(ORIGINAL, LIMIT));
    var broken = new MutantLoader(ClusterMutant.COUNTS_OLD_EPOCHS, ORIGINAL);
    assertInstanceOf(Result.Failed.class, test.run(broken, LIMIT));
  }

  @Test
  void oneCaseThatFailsIsEnough() {
    assertEquals(new Result.Failed("one [2]"), sample("failsOnce").run(ORIGINAL, LIMIT));
  }

  @ParameterizedTest
  @ValueSource(strings = {"throwsSomethingElse", "wrapsALinkageError", "isAborted", "isMissing"})
  void anotherEndProvesNothing(String method) {
    assertInstanceOf(Result.Inconclusive.class, sample(method).run(ORIGINAL, LIMIT));
  }

  @Test
  void aTestThatHangsProvesNothing() {
    assertEquals(
        new Result.Inconclusive("it has not ended after 50 ms"),
        sample("hangs").run(ORIGINAL, Duration.ofMillis(50)));
  }

  @Test
  void onlyATestMethodExists() {
    assertTrue(sample("failsOnce").exists());
    assertFalse(sample("isMissing").exists());
    assertFalse(sample("isDirected").exists());
    assertFalse(DirectedTest.parse("sim.NoSuchClass#failsOnce").exists());
  }

  private static DirectedTest sample(String method) {
    return new DirectedTest("sim.mutants.DirectedTestTest$Samples", method);
  }

  /** These tests go wrong on purpose, so they run only on the thread of a directed test. */
  @EnabledIf("isDirected")
  static class Samples {

    static boolean isDirected() {
      return Thread.currentThread().getName().contains("$Samples#");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void failsOnce(int number) {
      SimFailure.check(number == 1, "one", number);
    }

    @Test
    void throwsSomethingElse() {
      throw new IllegalStateException();
    }

    @Test
    void wrapsALinkageError() {
      throw new SimFailure("a node has failed", new NoSuchMethodError());
    }

    @Test
    void isAborted() {
      abort();
    }

    @Test
    void hangs() throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }
}
