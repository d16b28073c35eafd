package dev.kvorum.kvnode.sim.mutants;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * An ordinary JUnit test that fails with a mutant. Unlike a seed, it keeps its meaning when the
 * code changes.
 *
 * @param owner the class, named as in {@link Mutation}
 */
record DirectedTest(String owner, String method) {

  /** How a run of the test has ended. */
  sealed interface Result {

    record Passed() implements Result {}

    /** An assertion of the test, or a check of the simulation, did not hold. */
    record Failed(String message) implements Result {}

    /** The run proves nothing: the test didn't run, didn't end, or threw something else. */
    record Inconclusive(String reason) implements Result {}
  }

  /** Parses a name such as {@code sim.tests.ReshardTest#someMethod}. */
  static DirectedTest parse(String name) {
    String[] parts = name.split("#");
    if (parts.length != 2) {
      throw new IllegalArgumentException(name + " is not of the form package.Class#method");
    }
    return new DirectedTest(parts[0], parts[1]);
  }

  /** Whether the class has exactly one test method of this name. */
  boolean exists() {
    try {
      return methods(DirectedTest.class.getClassLoader()).size() == 1;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  /** Runs the test in the classes of a loader. A parameterized test fails if one case fails. */
  Result run(ClassLoader classes, Duration limit) {
    var run = new FutureTask<>(() -> judge(execute(classes)));
    // A daemon, because a mutant may loop for ever and ignore the interrupt.
    Thread thread = Thread.ofPlatform().daemon().name(toString()).unstarted(run);
    thread.setContextClassLoader(classes);
    thread.start();
    try {
      return run.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return new Result.Inconclusive("it has not ended after " + limit.toMillis() + " ms");
    } catch (ExecutionException e) {
      return new Result.Inconclusive("it can't be run: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Result.Inconclusive("it was interrupted");
    } finally {
      run.cancel(true);
    }
  }

  private TestExecutionSummary execute(ClassLoader classes) throws ClassNotFoundException {
    var request = LauncherDiscoveryRequestBuilder.request();
    methods(classes)
        .forEach(each -> request.selectors(selectMethod(each.getDeclaringClass(), each)));
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);
    return listener.getSummary();
  }

  private List<Method> methods(ClassLoader classes) throws ClassNotFoundException {
    return Arrays.stream(classes.loadClass(Mutation.qualified(owner)).getDeclaredMethods())
        .filter(each -> each.getName().equals(method))
        .filter(each -> AnnotationSupport.isAnnotated(each, Testable.class))
        .toList();
  }

  private static Result judge(TestExecutionSummary summary) {
    for (TestExecutionSummary.Failure failure : summary.getFailures()) {
      if (!failure.getTestIdentifier().isTest() || !isAssertion(failure.getException())) {
        return new Result.Inconclusive("it threw " + causes(failure.getException()).toList());
      }
    }
    if (summary.getTestsFailedCount() > 0) {
      String message = String.valueOf(summary.getFailures().getFirst().getException().getMessage());
      return new Result.Failed(message.lines().findFirst().orElse(""));
    }
    return summary.getTestsSucceededCount() > 0
        ? new Result.Passed()
        : new Result.Inconclusive("it did not run");
  }

  /**
   * The simulation wraps whatever a node throws in an assertion. That includes the errors of a
   * mutant that no longer fits the code, so the causes count too.
   */
  private static boolean isAssertion(Throwable thrown) {
    return thrown instanceof AssertionError
        && causes(thrown)
            .noneMatch(
                each ->
                    each instanceof LinkageError || each instanceof ReflectiveOperationException);
  }

  private static Stream<Throwable> causes(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause);
  }

  @Override
  public String toString() {
    return owner + "#" + method;
  }
}
