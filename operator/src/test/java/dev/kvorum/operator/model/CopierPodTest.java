package dev.kvorum.operator.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVStandby;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CopierPodTest {
  private static final String CLOSED =
      "tls: {nodes: Required}, access: {mode: Enforced}, admin: {namespaces: []}";
  private static final KVCluster TARGET = Samples.cluster(CLOSED);

  @Test
  void aSourceInTheNamespaceGetsItsOwnTokenAndAdmitsTheCopier() {
    KVCluster source = Samples.cluster(CLOSED);
    source.getMetadata().setName("a");
    PodTemplateSpec pod =
        pod(
            "source: {cluster: a}, into: b, engine: lmdb, shards: 2, replicationFactor: 1",
            Optional.of(source));

    assertEquals(
        "standby follow orders --from=https://a-peers.shop.svc:9443 --as=b --engine=lmdb --shards=2 --replicas=1",
        arguments(pod));
    assertEquals(List.of("user: kv-user-copier", "source-user: a-user-copier"), secrets(pod));
    assertTrue(admits(source, pod));
    assertTrue(admits(TARGET, pod));
    assertFalse(admits(source, pod("source: {cluster: kv}", Optional.of(TARGET))));
  }

  @Test
  void aSourceElsewhereGetsTheCredentialsOfItsSecret() {
    PodTemplateSpec pod =
        pod("source: {admin: 'https://a.example:9443', secretName: site-a}", Optional.empty());

    assertEquals("standby follow orders --from=https://a.example:9443", arguments(pod));
    assertEquals(List.of("user: kv-user-copier", "source-user: site-a"), secrets(pod));
    assertEquals("true", pod.getMetadata().getLabels().get(NetworkPolicies.ADMIN_LABEL));
  }

  @Test
  void aStandbyInItsSourcesClusterNeedsOneConnection() {
    PodTemplateSpec pod = pod("source: {cluster: kv}", Optional.of(TARGET));

    assertEquals("standby follow orders", arguments(pod));
    assertEquals(List.of("user: kv-user-copier"), secrets(pod));
  }

  private static PodTemplateSpec pod(String members, Optional<KVCluster> source) {
    var spec =
        Serialization.unmarshal(
            "spec: {cluster: kv, keyspace: orders, %s}".formatted(members), KVStandby.class);
    return new CopierPod(spec.getSpec(), TARGET, source, "copier").template(Optional.empty());
  }

  private static String arguments(PodTemplateSpec pod) {
    return String.join(" ", pod.getSpec().getContainers().getFirst().getArgs());
  }

  private static List<String> secrets(PodTemplateSpec pod) {
    return pod.getSpec().getVolumes().stream()
        .filter(volume -> volume.getSecret() != null)
        .map(volume -> volume.getName() + ": " + volume.getSecret().getSecretName())
        .toList();
  }

  private static boolean admits(KVCluster cluster, PodTemplateSpec pod) {
    var labels = pod.getMetadata().getLabels().entrySet();
    return NetworkPolicies.of(cluster, "home").getSpec().getIngress().getLast().getFrom().stream()
        .filter(peer -> peer.getNamespaceSelector() == null)
        .anyMatch(peer -> labels.containsAll(peer.getPodSelector().getMatchLabels().entrySet()));
  }
}
