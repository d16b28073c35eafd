package dev.kvorum.chaos.outcome;

import dev.kvorum.chaos.history.History;
import dev.kvorum.chaos.history.TransactionCall;
import dev.kvorum.chaos.schedule.Schedule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * All that happened in a run. Times are nanoseconds of the history's clock.
 *
 * @param target the cluster and its clients' endpoints, for people
 * @param transactions if the workload has them; the history then has an operation for each line
 * @param clientErrors how often clients met each kind of error
 * @param comeback how long after the load's end every key was read again; empty if not in time
 */
public record RunRecord(
    String target,
    Schedule schedule,
    History history,
    Optional<List<TransactionCall>> transactions,
    List<StrikeResult> strikes,
    SortedMap<String, Long> clientErrors,
    long begunAtNanos,
    long endedAtNanos,
    Optional<Duration> comeback) {

  public long kills() {
    return strikes.stream().filter(StrikeResult::isKill).count();
  }
}
