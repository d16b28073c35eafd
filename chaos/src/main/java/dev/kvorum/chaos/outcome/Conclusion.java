package dev.kvorum.chaos.outcome;

import dev.kvorum.chaos.checker.SerializabilityChecker.Violation;
import dev.kvorum.chaos.checker.Verdict;
import dev.kvorum.chaos.history.TransactionCall;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The result of a run: an exit code and a sentence. */
public record Conclusion(Exit exit, String why) {

  /**
   * A violation always counts. Otherwise a run in which little happened doesn't pass, whatever the
   * checker says.
   *
   * @param successesMin fewer operations with a certain answer prove nothing; in a run of
   *     transactions, fewer that have committed
   */
  public static Conclusion of(RunRecord run, Verdict verdict, long successesMin) {
    if (verdict instanceof Verdict.Violated(String key, var smallest, var unexplained)) {
      return new Conclusion(
          Exit.VIOLATED,
          "no order explains the answer to client c%d for key %s: %s -> %s; %d operations show it"
              .formatted(
                  unexplained.client(),
                  key,
                  unexplained.input().text(),
                  unexplained.output().text(),
                  smallest.operations().size()));
    }
    List<String> lacking = lacking(run, successesMin);
    if (!lacking.isEmpty()) {
      return new Conclusion(Exit.PROVED_NOTHING, String.join("; ", lacking));
    }
    return switch (verdict) {
      case Verdict.Undecided(String key, String why) ->
          new Conclusion(Exit.UNDECIDED, "key " + key + ": " + why);
      case Verdict.Linearizable _, Verdict.Violated _ ->
          new Conclusion(
              Exit.LINEARIZABLE,
              "one order of all %s explains every answer"
                  .formatted(run.transactions().isPresent() ? "transactions" : "operations"));
    };
  }

  public static Conclusion of(Violation violation) {
    return new Conclusion(
        Exit.VIOLATED,
        "no order explains the transactions %s: %s"
            .formatted(
                violation.calls().stream()
                    .map(TransactionCall::name)
                    .collect(Collectors.joining(", ")),
                violation.why()));
  }

  private static List<String> lacking(RunRecord run, long successesMin) {
    var lacking = new ArrayList<String>();
    if (run.kills() == 0) {
      lacking.add(whyNoKillCounts(run));
    }
    long successes =
        run.transactions()
            .map(calls -> TransactionCounts.of(calls).committed())
            .orElseGet(() -> Counts.of(run.history()).answered());
    if (successes < successesMin) {
      lacking.add(
          "only %d %s, and %d are asked for"
              .formatted(
                  successes,
                  run.transactions().isPresent()
                      ? "transactions were committed"
                      : "operations were answered",
                  successesMin));
    }
    if (run.comeback().isEmpty()) {
      lacking.add("the cluster did not come back: not all keys could be read in the end");
    }
    return lacking;
  }

  private static String whyNoKillCounts(RunRecord run) {
    for (StrikeResult strike : run.strikes()) {
      if (strike.result() instanceof StrikeResult.Unmet unmet) {
        return "the clients met no kill: " + unmet.why();
      }
    }
    return "nothing was killed";
  }
}
