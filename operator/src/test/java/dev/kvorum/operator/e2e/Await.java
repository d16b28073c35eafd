package dev.kvorum.operator.e2e;

import dev.kvorum.operator.OutOfTime;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Polls until a condition holds or a deadline has passed. A wait that takes unusually long is
 * printed with the states that were seen meanwhile.
 */
final class Await {

  /** For waits that take seconds on a quiet machine, and minutes on a busy one with two cores. */
  static final Duration LONG = Duration.ofMinutes(10);

  private static final Duration UNUSUAL = Duration.ofMinutes(2);

  private static final int STATES_MAX = 20;
  private static final int STATE_CHARS_MAX = 160;

  private static final long LOOK_EVERY_MILLIS = 250;

  private Await() {}

  /**
   * @param lacking describes what is still missing; empty once the condition holds. An API server
   *     that doesn't answer counts as missing, too.
   * @return how long it took
   */
  static Duration until(String what, Duration timeout, Supplier<Optional<String>> lacking) {
    long begun = System.nanoTime();
    Deque<String> seen = new ArrayDeque<>();
    String last = "";
    while (true) {
      Optional<String> now = look(lacking);
      Duration taken = Duration.ofNanos(System.nanoTime() - begun);
      if (now.isEmpty()) {
        if (taken.compareTo(UNUSUAL) > 0) {
          System.out.printf("slow: %d s until %s: %s%n", taken.toSeconds(), what, seen);
        }
        return taken;
      }
      if (taken.compareTo(timeout) > 0) {
        throw new OutOfTime(
            "not within %d s: %s. Last seen: %s. Before: %s"
                .formatted(timeout.toSeconds(), what, now.get(), seen));
      }
      String state = now.get().substring(0, Math.min(STATE_CHARS_MAX, now.get().length()));
      if (!state.equals(last)) {
        seen.addLast("at %d s %s".formatted(taken.toSeconds(), state));
        if (seen.size() > STATES_MAX) {
          seen.removeFirst();
        }
        last = state;
      }
      pause();
    }
  }

  /** Waits until there is a value, and returns it. */
  static <T> T found(String what, Supplier<Optional<T>> look) {
    var found = new AtomicReference<Optional<T>>(Optional.empty());
    until(
        what,
        LONG,
        () -> {
          found.set(look.get());
          return found.get().isPresent() ? Optional.empty() : Optional.of("none");
        });
    return found.get().orElseThrow();
  }

  private static Optional<String> look(Supplier<Optional<String>> lacking) {
    try {
      return lacking.get();
    } catch (KubernetesClientException e) {
      return Optional.of("the API server: " + e.getMessage());
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(LOOK_EVERY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }
}
