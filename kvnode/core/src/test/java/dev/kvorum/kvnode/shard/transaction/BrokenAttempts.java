package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.Optional;

/** Wrong code for a mutant: answers a failed condition without asking the home. */
final class BrokenAttempts {
  private BrokenAttempts() {}

  static void decideIfAllHolds(TransactionAttempt attempt) throws ReflectiveOperationException {
    List<Outcome> others = ((TransactionStep.Decide) call(attempt, "decision")).others();
    if (others.stream().noneMatch(Outcome.PreconditionFailed.class::isInstance)) {
      call(attempt, "decide");
      return;
    }
    var abort = TransactionAttempt.class.getDeclaredMethod("abort", Optional.class);
    abort.setAccessible(true);
    abort.invoke(attempt, Optional.of(new Outcome.NotCommitted(others)));
  }

  private static Object call(TransactionAttempt attempt, String name)
      throws ReflectiveOperationException {
    var method = TransactionAttempt.class.getDeclaredMethod(name);
    method.setAccessible(true);
    return method.invoke(attempt);
  }
}
