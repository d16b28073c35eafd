package dev.kvorum.operator.keyspace;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVKeyspaceSpec;
import dev.kvorum.operator.api.KVKeyspaceStatus;
import java.util.ArrayList;
import java.util.List;

/** A setting in force that a reader of the spec would not expect. */
record KeyspaceWarning(String reason, String message) {

  static List<KeyspaceWarning> of(
      KVKeyspace resource, KVCluster cluster, KVKeyspaceStatus.Settings inForce) {
    KVKeyspaceSpec spec = resource.getSpec();
    List<KeyspaceWarning> warnings = new ArrayList<>();
    if (spec.defaultTtl() == null && !inForce.defaultTtl().equals("none")) {
      warnings.add(notInSpec(DesiredKeyspace.TTL, inForce.defaultTtl(), "none"));
    }
    if (spec.history() == null && !inForce.history().equals("none")) {
      warnings.add(notInSpec(DesiredKeyspace.HISTORY, inForce.history(), "none"));
    }
    if (spec.historyKeeps() == null
        && !inForce.history().equals("none")
        && !inForce.historyKeeps().equals("keys")) {
      warnings.add(notInSpec("historyKeeps", inForce.historyKeeps(), "keys"));
    }
    if (spec.quota() == null && inForce.quotaBytes() > 0) {
      warnings.add(notInSpec("quota", "\"" + inForce.quotaBytes() + "\"", "\"0\""));
    }
    if (spec.logWrites() == null && inForce.logWrites()) {
      warnings.add(notInSpec("logWrites", "true", "false"));
    }
    if (spec.readOnly() == null && inForce.readOnly()) {
      warnings.add(notInSpec("readOnly", "true", "false"));
    }
    if (spec.quota() != null && spec.quota().endsWith("m")) {
      warnings.add(
          new KeyspaceWarning(
              "QuotaInMillibytes",
              "quota: %s counts thousandths of a byte, and less than one byte means no quota: write Mi for mebibytes"
                  .formatted(spec.quota())));
    }
    if (resource.keyspace().equals(DesiredKeyspace.DEFAULT)) {
      KVClusterSpec own = cluster.getSpec();
      if (spec.shards() != null && !spec.shards().equals(own.shards())) {
        warnings.add(
            new KeyspaceWarning(
                "ShardsIgnored", ignored(spec, "shards", spec.shards(), own.shards())));
      }
      if (spec.replicationFactor() != null
          && !spec.replicationFactor().equals(own.replicationFactor())) {
        warnings.add(
            new KeyspaceWarning(
                "ReplicationFactorIgnored",
                ignored(
                    spec, "replicationFactor", spec.replicationFactor(), own.replicationFactor())));
      }
    }
    return warnings;
  }

  private static String ignored(KVKeyspaceSpec spec, String field, int value, int inForce) {
    return "%1$s: %2$d is ignored, as KVCluster %3$s sets the %1$s of default to %4$d: change the number there, and remove it here"
        .formatted(field, value, spec.cluster(), inForce);
  }

  private static KeyspaceWarning notInSpec(String field, String value, String off) {
    return new KeyspaceWarning(
        "SettingNotInSpec",
        "'%1$s: %2$s' is in force, but not in the spec: add that line to keep it, or '%1$s: %3$s' to turn it off"
            .formatted(field, value, off));
  }
}
