package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreStatus;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.Optional;
import java.util.Set;

/** A KVRestore of a test's cluster. */
record TestRestore(TestCluster cluster, String name) {

  private static final Set<String> ENDS = Set.of("Completed", "Refused", "Failed");

  /**
   * @param more members of the spec, with commas
   */
  static TestRestore create(TestCluster cluster, String name, String backup, String more) {
    String yaml =
        """
        apiVersion: kvorum.dev/v1alpha1
        kind: KVRestore
        metadata: {name: %s, namespace: %s}
        spec: {cluster: %s, backup: %s, %s}
        """;
    cluster
        .client()
        .resource(yaml.formatted(name, cluster.namespace(), TestCluster.NAME, backup, more))
        .create();
    return new TestRestore(cluster, name);
  }

  /** Waits for its end, which must be this one, and returns the message. */
  String await(String phase, String reason) {
    Await.until(
        "KVRestore " + name + " has ended",
        Await.LONG,
        () -> {
          KVRestoreStatus status = status();
          return status != null && ENDS.contains(status.phase())
              ? Optional.empty()
              : Optional.of(String.valueOf(status));
        });
    Condition complete = status().conditions().getFirst();
    assertEquals(
        phase + " " + reason, status().phase() + " " + complete.getReason(), complete::getMessage);
    return complete.getMessage();
  }

  TestRestore awaitDescribed(String words) {
    Await.until(
        "kubectl describe shows " + words,
        Await.LONG,
        () ->
            Optional.of(cluster.kubectl("describe", "kvrestore", name))
                .filter(text -> !text.contains(words)));
    return this;
  }

  KVRestoreStatus status() {
    return cluster
        .client()
        .resources(KVRestore.class)
        .inNamespace(cluster.namespace())
        .withName(name)
        .require()
        .getStatus();
  }

  void delete() {
    cluster.kubectl("delete", "kvrestore", name);
  }
}
