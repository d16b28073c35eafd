package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** A user of a cluster in the same namespace. {@code kubectl get kvusers} lists them. */
@Group(KVCluster.GROUP)
@Version("v1alpha1")
@AdditionalPrinterColumn(
    name = "Cluster",
    jsonPath = ".spec.cluster",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Ready",
    jsonPath = ".status.conditions[?(@.type==\"Ready\")].status",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Secret",
    jsonPath = ".status.secretName",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Age",
    jsonPath = ".metadata.creationTimestamp",
    type = AdditionalPrinterColumn.Type.DATE)
@ValidationRule(
    value = "has(self.spec.name) || self.metadata.name.size() <= 63",
    message =
        "spec.name is missing, and metadata.name can't be a user's name: that has up to 63 characters")
public final class KVUser extends KvorumResource<KVUserSpec, KVUserStatus> implements Namespaced {

  public KVUser() {
    super(KVUserSpec.class, KVUserStatus.class);
  }

  /** The user's name in the cluster. */
  public String user() {
    String name = getSpec().name();
    return name == null ? getMetadata().getName() : name;
  }

  /** Whether the limits can't be read, though all the rest of the spec can. */
  public boolean lacksOnlyLimits() {
    return lacksOnly("limits");
  }

  @Override
  @JsonPropertyDescription("The user's cluster and rights.")
  public KVUserSpec getSpec() {
    return super.getSpec();
  }

  @Override
  @JsonPropertyDescription("The state that the operator last observed.")
  public KVUserStatus getStatus() {
    return super.getStatus();
  }
}
