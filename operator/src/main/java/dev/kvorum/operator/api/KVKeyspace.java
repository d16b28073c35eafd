package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** A keyspace of a cluster in the same namespace. {@code kubectl get kvks} lists them. */
@Group(KVCluster.GROUP)
@Version("v1alpha1")
@ShortNames("kvks")
@AdditionalPrinterColumn(
    name = "Cluster",
    jsonPath = ".spec.cluster",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Ready",
    jsonPath = ".status.conditions[?(@.type==\"Ready\")].status",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Shards",
    jsonPath = ".status.shards",
    type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(
    name = "Age",
    jsonPath = ".metadata.creationTimestamp",
    type = AdditionalPrinterColumn.Type.DATE)
@ValidationRule(
    value = "has(self.spec.name) || self.metadata.name.matches('^[a-z][a-z0-9-]{0,62}$')",
    message =
        "spec.name is missing, and metadata.name can't be a keyspace's name: that has up to 63"
            + " characters of a-z, 0-9 and -, and begins with a letter")
public final class KVKeyspace extends KvorumResource<KVKeyspaceSpec, KVKeyspaceStatus>
    implements Namespaced {

  public KVKeyspace() {
    super(KVKeyspaceSpec.class, KVKeyspaceStatus.class);
  }

  /** The keyspace's name in the cluster. */
  public String keyspace() {
    String name = getSpec().name();
    return name == null ? getMetadata().getName() : name;
  }

  @Override
  @JsonPropertyDescription("The desired state of the keyspace.")
  public KVKeyspaceSpec getSpec() {
    return super.getSpec();
  }

  @Override
  @JsonPropertyDescription("The state that the operator last observed.")
  public KVKeyspaceStatus getStatus() {
    return super.getStatus();
  }
}
