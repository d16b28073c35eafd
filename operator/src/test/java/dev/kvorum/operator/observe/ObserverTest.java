package dev.kvorum.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.BootstrapRecordObject;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

@EnableKubernetesMockClient(https = false, crud = true)
class ObserverTest {
  KubernetesClient client;

  @Test
  void warningsAreUnknownOnlyWhileAFormedClusterIsAwakeAndSilent() {
    var observer = new Observer(client, new NodeAdminClient(), new ExpansionRefusals(() -> 0));
    KVCluster awake = Samples.cluster("");
    assertEquals(Optional.of(List.of()), observer.observe(awake).warnings());

    client.resource(BootstrapRecordObject.of(awake, new TreeMap<>())).create();
    assertEquals(Optional.empty(), observer.observe(awake).warnings());
    assertEquals(
        Optional.of(List.of()), observer.observe(Samples.cluster("hibernate: true")).warnings());
  }

  @Test
  void aPodThatIsNotReadyHasTheTroubleOfItsMachine() {
    var observer = new Observer(client, new NodeAdminClient(), new ExpansionRefusals(() -> 0));
    KVCluster cluster = Samples.cluster("");
    Pod pod = Samples.runningPod(cluster, ""); // without an address, so that nobody asks its node
    pod.getSpec().setNodeName("node1");
    client.resource(pod).create();
    client.resource(machine("True")).create();
    assertEquals(Optional.empty(), observer.observe(cluster).observed().trouble(0));

    client.resource(machine("Unknown")).update();
    assertEquals(
        Optional.of("its machine node1 is not ready"),
        observer.observe(cluster).observed().trouble(0));
  }

  private static Node machine(String ready) {
    return Samples.machine("node1", "")
        .edit()
        .withNewStatus()
        .addNewCondition()
        .withType("Ready")
        .withStatus(ready)
        .endCondition()
        .endStatus()
        .build();
  }
}
