package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.ClusterControl.AdminRequest;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.status.ComparisonSummary;
import java.time.Duration;
import java.util.Optional;

/** Asks for comparisons of replicas, and says what they have found. */
public final class ComparisonRequests {
  private final ClusterControl control;
  private final Optional<Duration> interval;

  ComparisonRequests(ClusterControl control, Optional<Duration> interval) {
    this.control = control;
    this.interval = interval;
  }

  public ComparisonSummary summary(ClusterState state) {
    return ComparisonSummary.of(state, interval, control.nowMillis());
  }

  /** Begins a new round, in which every shard is compared once more. */
  public AdminRequestOutcome compare() {
    return control.submit(
        new AdminRequest(
            _ -> Optional.empty(),
            _ -> new ComparisonCommand.Requested(),
            (_, now) -> Optional.of(new AdminRequestOutcome.Accepted(now))));
  }
}
