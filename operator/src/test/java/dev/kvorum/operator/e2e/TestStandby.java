package dev.kvorum.operator.e2e;

import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVStandby;
import dev.kvorum.operator.api.KVStandbyStatus;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Optional;
import java.util.function.Predicate;

/** A KVStandby in the namespace of a test's cluster. */
record TestStandby(TestCluster cluster, String name) {

  /**
   * @param spec members of a YAML mapping
   */
  static TestStandby create(TestCluster cluster, String name, String spec) {
    KVStandby resource =
        Serialization.unmarshal(
            "metadata: {name: %s, namespace: %s}\nspec: {%s}"
                .formatted(name, cluster.namespace(), spec),
            KVStandby.class);
    cluster.client().resource(resource).create();
    return new TestStandby(cluster, name);
  }

  Resource<KVStandby> resource() {
    return cluster
        .client()
        .resources(KVStandby.class)
        .inNamespace(cluster.namespace())
        .withName(name);
  }

  KVStandbyStatus status() {
    return resource().require().getStatus();
  }

  /** Sets the action for the standby in the status, and waits for the promotion. */
  void promote(String type) {
    String patch = "{\"spec\":{\"action\":{\"type\":\"%s\",\"id\":%s}}}";
    resource().patch(PatchContext.of(PatchType.JSON_MERGE), patch.formatted(type, status().id()));
    await("Promoted", type.equals("Switch") ? "Switched" : "Forced");
  }

  void await(String condition, String reason) {
    await(
        condition + " has the reason " + reason,
        status ->
            HasConditions.find(status, condition)
                .filter(found -> found.getReason().equals(reason))
                .isPresent());
  }

  void await(String what, Predicate<KVStandbyStatus> holds) {
    Await.until(
        name + ": " + what,
        Await.LONG,
        () -> Optional.of(status()).filter(holds.negate()).map(Serialization::asJson));
  }
}
