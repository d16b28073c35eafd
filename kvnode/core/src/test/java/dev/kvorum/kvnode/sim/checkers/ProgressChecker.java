package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.sim.SimFailure;
import java.util.List;
import java.util.Optional;

/** Checks that a healed cluster serves a light user while a heavy user floods the same node. */
public final class ProgressChecker {

  /** A client is judged when it has so many answers. */
  public static final int ANSWERS = 6;

  private ProgressChecker() {}

  /**
   * @param answers of one client in their order, each with a reason if the request was not served
   */
  public static void check(String client, List<Optional<String>> answers) {
    SimFailure.check(
        answers.stream().noneMatch(Optional::isPresent),
        "the light user makes progress beside the heavy user",
        client,
        answers.stream().map(failure -> failure.orElse("served")).toList());
  }
}
