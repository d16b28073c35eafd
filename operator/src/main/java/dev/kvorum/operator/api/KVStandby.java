package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;

/**
 * A standby in a cluster of the same namespace, with its copier. {@code kubectl get kvstandbys}
 * lists them.
 */
@Group(KVCluster.GROUP)
@Version("v1alpha1")
@Plural("kvstandbys")
@AdditionalPrinterColumn(
    name = "Cluster",
    jsonPath = ".spec.cluster",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Id",
    jsonPath = ".status.id",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Phase",
    jsonPath = ".status.phase",
    type = AdditionalPrinterColumn.Type.STRING)
// The API server shows the age of this time, so the lag also grows while no operator runs.
@AdditionalPrinterColumn(
    name = "Lag",
    jsonPath = ".status.dataTime",
    type = AdditionalPrinterColumn.Type.DATE)
@AdditionalPrinterColumn(
    name = "Reason",
    jsonPath = ".status.conditions[?(@.type==\"Ready\")].reason",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Accepted",
    jsonPath = ".status.conditions[?(@.type==\"Accepted\")].status",
    type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
    name = "Age",
    jsonPath = ".metadata.creationTimestamp",
    type = AdditionalPrinterColumn.Type.DATE)
@AdditionalPrinterColumn(
    name = "Message",
    jsonPath = ".status.conditions[?(@.type==\"Ready\")].message",
    type = AdditionalPrinterColumn.Type.STRING,
    priority = 1)
public final class KVStandby extends KvorumResource<KVStandbySpec, KVStandbyStatus>
    implements Namespaced {

  public KVStandby() {
    super(KVStandbySpec.class, KVStandbyStatus.class);
  }

  /** The name that the standby gets when it is promoted. */
  public String keyspace() {
    String into = getSpec().into();
    return into == null ? getSpec().keyspace() : into;
  }

  @Override
  @JsonPropertyDescription("The source that the standby follows, and what to do with the standby.")
  public KVStandbySpec getSpec() {
    return super.getSpec();
  }

  @Override
  @JsonPropertyDescription("The state that the operator last observed.")
  public KVStandbyStatus getStatus() {
    return super.getStatus();
  }
}
