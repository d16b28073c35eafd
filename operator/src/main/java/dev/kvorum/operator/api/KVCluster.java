package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/**
 * A cluster of Kvorum nodes. {@code kubectl get kv} lists them.
 *
 * <p>A Service's name begins with a letter and has no dots; a StatefulSet writes its name and a
 * hash of ten characters into a label, which may have 63.
 */
@Group(KVCluster.GROUP)
@Version("v1alpha1")
@ShortNames("kv")
@AdditionalPrinterColumn(
    name = "Ready",
    jsonPath = ".status.conditions[?(@.type==\"Ready\")].status",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Nodes",
    jsonPath = ".status.nodesReady",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Shards",
    jsonPath = ".status.shardCount",
    type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(
    name = "Leader spread",
    jsonPath = ".status.leaderSpread",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Survives",
    jsonPath = ".status.survives.failure",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Version",
    jsonPath = ".status.version",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Backup",
    jsonPath = ".status.backup.lastVerifiedTime",
    type = AdditionalPrinterColumn.Type.DATE)
@AdditionalPrinterColumn(
    name = "Restore point",
    jsonPath = ".status.backup.newestPointTime",
    type = AdditionalPrinterColumn.Type.DATE,
    priority = 1)
@AdditionalPrinterColumn(
    name = "Age",
    jsonPath = ".metadata.creationTimestamp",
    type = AdditionalPrinterColumn.Type.DATE)
@ValidationRule(
    value =
        "self.metadata.name.size() <= 52 &&"
            + " self.metadata.name.matches('"
            + KVCluster.NAME
            + "')",
    message =
        "metadata.name must be of at most 52 lower-case letters, digits and dashes, a letter first:"
            + " pods and Services are called after it")
@ValidationRule(
    value =
        "quantity(self.spec.storage.size).compareTo(quantity(oldSelf.spec.storage.size)) >= 0 ||"
            + " (has(self.status) && has(self.status.minStorageSize) &&"
            + " quantity(self.spec.storage.size).compareTo(quantity(self.status.minStorageSize))"
            + " >= 0)",
    message = "storage.size can't shrink: volumes only grow",
    messageExpression =
        "\"storage.size can't shrink: volumes only grow\" +"
            + " (has(self.status) && has(self.status.minStorageSize) ?"
            + " ', and the least for these is ' + self.status.minStorageSize : '')")
@ValidationRule(
    value =
        "!has(self.spec.backup) || !has(self.spec.backup.target.claimName) ||"
            + " !self.spec.backup.target.claimName.startsWith('data-' + self.metadata.name + '-') ||"
            + " !self.spec.backup.target.claimName.matches('-[0-9]+$')",
    message =
        "backup.target.claimName must not be the claim of a node, which may be deleted with it")
public final class KVCluster extends KvorumResource<KVClusterSpec, KVClusterStatus>
    implements Namespaced {

  public static final String GROUP = "kvorum.dev";

  /** The format of a cluster's name. */
  public static final String NAME = "^[a-z]([-a-z0-9]*[a-z0-9])?$";

  public KVCluster() {
    super(KVClusterSpec.class, KVClusterStatus.class);
  }

  @Override
  @JsonPropertyDescription("The desired state of the cluster.")
  public KVClusterSpec getSpec() {
    return super.getSpec();
  }

  @Override
  @JsonPropertyDescription("The last observed state, and the operator's current step or wait.")
  public KVClusterStatus getStatus() {
    return super.getStatus();
  }
}
