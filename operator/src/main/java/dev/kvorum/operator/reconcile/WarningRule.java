package dev.kvorum.operator.reconcile;

import dev.kvorum.client.admin.WarningList;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * What a warning of {@code kv status} does to the status of a KVCluster. {@code
 * docs/reference/conditions.md} has the same table, with the reasons.
 *
 * @param delay how long the warning must last first: as long as its alert waits. Every election
 *     leaves a shard without a leader for a moment
 */
record WarningRule(Effect effect, Duration delay) {
  static final String SHARD_LOST = "KvorumShardLost";

  /** Each effect after {@link #WARNING} includes the one before it. */
  enum Effect {
    /** The operator reports the same trouble by itself, and knows more about it. */
    NONE,
    /** The condition {@code Warning} is true, and an Event is published. */
    WARNING,
    DEGRADED,
    NOT_READY
  }

  private static final Map<String, WarningRule> BY_NAME =
      Map.ofEntries(
          rule(SHARD_LOST, Effect.NOT_READY, 0),
          rule("KvorumReplicasContradict", Effect.NOT_READY, 0),
          rule("KvorumShardWithoutLeader", Effect.NOT_READY, 1),
          rule("KvorumShardWithoutMajority", Effect.NOT_READY, 1),
          rule("KvorumShardAtRisk", Effect.DEGRADED, 10),
          rule("KvorumDiskOutdated", Effect.DEGRADED, 1),
          rule("KvorumDiskFull", Effect.DEGRADED, 1),
          rule("KvorumDiskHung", Effect.DEGRADED, 1),
          rule("KvorumDataDamaged", Effect.DEGRADED, 1),
          rule("KvorumReplicasDiffer", Effect.DEGRADED, 1),
          rule("KvorumLinkBroken", Effect.DEGRADED, 2),
          rule("KvorumNodeCloned", Effect.WARNING, 0),
          rule("KvorumLockStays", Effect.WARNING, 1),
          rule("KvorumKeyspaceFull", Effect.WARNING, 1),
          rule("KvorumStandbyStopped", Effect.WARNING, 1),
          rule("KvorumStandbyStalled", Effect.WARNING, 2),
          rule("KvorumKeyspaceNearlyFull", Effect.WARNING, 5),
          rule("KvorumDiskNearlyFull", Effect.WARNING, 5),
          rule("KvorumHeapShareNearlyFull", Effect.WARNING, 5),
          rule("KvorumNodeStarved", Effect.WARNING, 5),
          rule("KvorumRequestsFail", Effect.WARNING, 5),
          rule("KvorumOutageUndecided", Effect.WARNING, 5),
          rule("KvorumCertificateFilesUnusable", Effect.WARNING, 5),
          rule("KvorumDiskSlow", Effect.WARNING, 10),
          rule("KvorumClockWrong", Effect.WARNING, 10),
          rule("KvorumNoAgreedDate", Effect.WARNING, 10),
          rule("KvorumOperationBlocked", Effect.WARNING, 10),
          rule("KvorumShardLarge", Effect.WARNING, 10),
          rule("KvorumStandbyIncomplete", Effect.WARNING, 60),
          rule("KvorumComparisonOverdue", Effect.WARNING, 360),
          rule("KvorumNodeDown", Effect.NONE, 0),
          rule("KvorumNodeNotReady", Effect.NONE, 0),
          rule("KvorumReplicaLags", Effect.NONE, 0),
          rule("KvorumCopyRuns", Effect.NONE, 0),
          rule("KvorumKeyspaceRetired", Effect.NONE, 0),
          rule("KvorumAwaitsRestore", Effect.NONE, 0),
          rule("KvorumCertificateExpiring", Effect.NONE, 0));

  /** Nodes that are newer than the operator may have other warnings. Their severity decides. */
  static WarningRule of(WarningList.Warning warning) {
    Effect bySeverity = warning.severity().equals("critical") ? Effect.DEGRADED : Effect.WARNING;
    return named(warning.name()).orElse(new WarningRule(bySeverity, Duration.ofMinutes(5)));
  }

  static Optional<WarningRule> named(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  private static Map.Entry<String, WarningRule> rule(String name, Effect effect, int delayMinutes) {
    return Map.entry(name, new WarningRule(effect, Duration.ofMinutes(delayMinutes)));
  }
}
