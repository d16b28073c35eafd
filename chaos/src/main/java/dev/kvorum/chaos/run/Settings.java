package dev.kvorum.chaos.run;

import dev.kvorum.chaos.schedule.KillKind;
import dev.kvorum.chaos.schedule.Plan;
import dev.kvorum.chaos.schedule.Targeting;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of a run.
 *
 * @param asksPermit whether a node is asked first if it may stop
 * @param overlaps whether a kill may come before the nodes of the last one are back
 * @param successesMin a run with fewer answered operations, or committed transactions, proves
 *     nothing
 * @param comeback how long the cluster may take to serve every key, in the beginning and in the end
 * @param folder where the report goes
 */
public record Settings(
    Plan plan,
    Targeting targeting,
    Load load,
    Workload workload,
    boolean asksPermit,
    boolean overlaps,
    long successesMin,
    Duration comeback,
    Path folder) {

  public Settings {
    if (workload == Workload.TRANSACTIONS && load.keys() < 2) {
      throw new IllegalArgumentException("transactions need at least two keys");
    }
    if (plan.duration().toSeconds() * load.perSecond() > Load.OPERATIONS_MAX) {
      throw new IllegalArgumentException(
          "%d s of %d operations a second are more than the %d that can be judged: a shorter duration or a lower rate"
              .formatted(plan.duration().toSeconds(), load.perSecond(), Load.OPERATIONS_MAX));
    }
  }

  /** Whether kills depend on the answers of the admin ports. */
  boolean needsAdmin() {
    return asksPermit
        || plan.killKinds().stream()
            .anyMatch(
                kind -> kind instanceof KillKind.AnyLeader || kind instanceof KillKind.LeaderOf);
  }
}
