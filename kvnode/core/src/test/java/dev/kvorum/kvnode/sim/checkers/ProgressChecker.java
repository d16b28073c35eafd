package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.sim.SimFailure;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a healed cluster serves a light user while a heavy user floods the same node.
 *
 * @param client what the light user's client sent, and beside which flood
 * @param answers of that client in their order, each with a reason if the request was not served
 */
public record ProgressChecker(String client, List<Optional<String>> answers) {

  /** A client is judged when it has so many answers. */
  public static final int ANSWERS = 6;

  public void checkAllServed() {
    check(answers.stream().allMatch(Optional::isEmpty));
  }

  /** For requests that a limit may refuse whoever sends them. */
  public void checkSomeServed() {
    check(answers.stream().anyMatch(Optional::isEmpty));
  }

  private void check(boolean hasProgress) {
    SimFailure.check(
        hasProgress,
        "the light user makes progress beside the heavy user",
        client,
        answers.stream().map(failure -> failure.orElse("served")).toList());
  }
}
