package dev.kvorum.operator.reconcile;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.operator.plan.Reason;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import java.util.List;

/**
 * Adds the progress of long copies to the conditions that they concern.
 *
 * @param isIdle whether the operator has nothing to do
 */
record CopyConditions(ClusterInfo cluster, boolean isIdle, ConditionMetadata metadata) {

  Condition withProgress(Condition condition) {
    return switch (condition.getType()) {
      case Conditions.PROGRESSING -> adding(cluster.copyTexts("rebuild"), progressing(condition));
      case BackupReport.CONDITION -> adding(cluster.copyTexts("backup"), condition);
      default -> condition;
    };
  }

  /** The operation of a split has ended by then, so the operator itself has nothing to wait for. */
  private Condition progressing(Condition condition) {
    List<String> copies = cluster.copyTexts("resharding");
    return copies.isEmpty() || !isIdle
        ? adding(copies, condition)
        : metadata.condition(
            Conditions.PROGRESSING, true, Reason.RESHAPING.word(), String.join("; ", copies));
  }

  private static Condition adding(List<String> copies, Condition condition) {
    return copies.isEmpty()
        ? condition
        : new ConditionBuilder(condition)
            .withMessage(condition.getMessage() + "; " + String.join("; ", copies))
            .build();
  }
}
