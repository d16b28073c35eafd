package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends a step of a transaction until it is answered or its deadline passes. It has no thread: each
 * answer begins the next attempt.
 */
record StepSender(
    RequestRetry<ShardDescriptor> retry,
    WriteRequest request,
    DeadlineWatch watch,
    long deadlineNanos,
    Optional<RequestTrace> trace,
    Consumer<StepResult> result) {

  void send() {
    Optional<ShardDescriptor> target = retry.nextTarget(trace);
    if (target.isEmpty()) {
      end(request.withoutTarget());
      return;
    }
    request.begin(
        target.get(),
        retry.countAttempt(),
        deadlineNanos,
        trace,
        attempt -> answered(attempt, target.get()));
  }

  private void answered(RequestRetry.Attempt<Outcome.OfWrite> attempt, ShardDescriptor target) {
    Optional<Outcome.OfWrite> outcome = retry.outcomeAfter(attempt, request, deadlineNanos, trace);
    if (outcome.isPresent()) {
      end(outcome.get());
    } else if (retry.backsOffAfter(attempt, target)) {
      watch.runSoon(this::send);
    } else {
      send();
    }
  }

  private void end(Outcome.OfWrite outcome) {
    result.accept(new StepResult(outcome, request.mayBeApplied()));
  }
}
