package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/**
 * One restore of a backup into a cluster in the same namespace. {@code kubectl get kvrestores}
 * lists them.
 */
@Group(KVCluster.GROUP)
@Version("v1alpha1")
@AdditionalPrinterColumn(
    name = "Cluster",
    jsonPath = ".spec.cluster",
    type = AdditionalPrinterColumn.Type.STRING)
// In the spec or in the status: a restore that ended under an earlier operator has no
// status.backup.
@AdditionalPrinterColumn(
    name = "Backup",
    jsonPath = ".*.backup",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Phase",
    jsonPath = ".status.phase",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Reason",
    jsonPath = ".status.conditions[?(@.type==\"Complete\")].reason",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Keyspaces",
    jsonPath = ".status.keyspacesRestored",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Keys",
    jsonPath = ".status.keysLoaded",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Age",
    jsonPath = ".metadata.creationTimestamp",
    type = AdditionalPrinterColumn.Type.DATE)
public final class KVRestore extends KvorumResource<KVRestoreSpec, KVRestoreStatus>
    implements Namespaced {

  public KVRestore() {
    super(KVRestoreSpec.class, KVRestoreStatus.class);
  }

  @Override
  @JsonPropertyDescription("What to restore. It can't be changed.")
  public KVRestoreSpec getSpec() {
    return super.getSpec();
  }

  @Override
  @JsonPropertyDescription("The progress and the result.")
  public KVRestoreStatus getStatus() {
    return super.getStatus();
  }
}
