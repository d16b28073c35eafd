package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.api.Quantities;
import dev.kvorum.operator.api.Storage.Retention;
import dev.kvorum.operator.model.PodTemplateName;
import dev.kvorum.operator.plan.DesiredState;

/** Reads the desired state from a spec. */
final class DesiredStates {

  private DesiredStates() {}

  static DesiredState of(KVCluster cluster) {
    KVClusterSpec spec = cluster.getSpec();
    return new DesiredState(
        cluster.getMetadata().getName(),
        spec.replicas(),
        spec.shards(),
        spec.replicationFactor(),
        spec.engine().text(),
        Quantities.bytes(spec.storage().size()),
        spec.storage().retain() == Retention.DELETE,
        spec.pause(),
        spec.hibernate(),
        spec.allowInterruption(),
        PodTemplateName.of(spec));
  }
}
