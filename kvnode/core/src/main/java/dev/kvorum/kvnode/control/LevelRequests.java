package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.ClusterControl.AdminRequest;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.RequestRefusal;
import java.util.Optional;
import java.util.OptionalInt;

/** The end of an upgrade, after which the cluster uses the new version's formats. */
public final class LevelRequests {

  private final ClusterControl control;
  private final ClusterControl.FeatureLevels levels;

  LevelRequests(ClusterControl control, ClusterControl.FeatureLevels levels) {
    this.control = control;
    this.levels = levels;
  }

  /** The newest feature level that a node knows; empty while it isn't connected. */
  public OptionalInt levelOf(long node) {
    return levels.levelOf(node);
  }

  /** Why the upgrade can't be finished now, if so. */
  public Optional<String> obstacle(ClusterState state) {
    return isFinished(state) ? Optional.empty() : levels.refusal(state).map(RequestRefusal::why);
  }

  /** Raises the cluster's feature level to the newest; no older version can join it afterwards. */
  public AdminRequestOutcome finishUpgrade() {
    return control.submit(
        new AdminRequest(
            state -> isFinished(state) ? Optional.empty() : levels.prepare(state),
            levels::command,
            (_, now) ->
                isFinished(now)
                    ? Optional.of(new AdminRequestOutcome.Done(now))
                    : Optional.empty()));
  }

  private static boolean isFinished(ClusterState state) {
    return state.level() >= FeatureLevel.NEWEST;
  }
}
