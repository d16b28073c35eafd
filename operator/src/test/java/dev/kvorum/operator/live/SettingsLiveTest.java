package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Validation of settings that the first release doesn't know, and of {@code admin.namespaces}. */
@ExtendWith(K3s.class)
class SettingsLiveTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config: {idle-timeout: 10m, allowed-origins: 'https://app.example, http://[::1]:3000'}",
        "config: {allowed-origins: '*'}",
        "config: {upgrade-without: '1,4'}",
        "config: {sync: always}, image: 'kvorum/kvnode:0.1.0'",
        "admin: {namespaces: [monitoring, team-1]}",
        "admin: {namespaces: []}",
        "imageRegistry: 'registry.example:5000/hub', commonLabels: {app.kubernetes.io/part-of: ''}",
        "pod: {platformIds: false, env: [{name: KVORUM_JAVA_OPTS, value: a}, {name: TZ}]}"
      })
  void isTaken(String spec, K3s.Server server) {
    ask(server, spec);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "config: {allowed-origins: 'app.example'} | must be a list of origins",
        "config: {idle-timeout: '10'} | must be durations above zero",
        "imageRegistry: 'https://registry.example' | imageRegistry must be a host",
        "pod: {env: [{name: KVORUM_ACCESS, value: open}]} | but KVORUM_JAVA_OPTS",
        "pod: {env: [{name: TZ}, {name: TZ}]} | must name each variable once",
        "pod: {env: [{name: TZ, value: a, valueFrom: {}}]} | either value or valueFrom",
        "pod: {securityContext: {runAsUser: 0}} | must be above 0",
        "pod: {platformIds: true} | needs storage.chown: false",
        "service: {loadBalancerSourceRanges: [10.0.0.0/8]} | needs service.type: LoadBalancer",
        "commonLabels: {app.kubernetes.io/component: db} | may not set the operator's labels",
        "commonLabels: {team: 'a b'} | values of commonLabels must be",
        "commonAnnotations: {kvorum.dev/nodes: '1'} | keeps its state there",
        "admin: {namespaces: ['*']} | admin.namespaces must be names of namespaces"
      })
  void isRefusedInASentence(String spec, String reason, K3s.Server server) {
    var refused = assertThrows(KubernetesClientException.class, () -> ask(server, spec));
    assertTrue(refused.getMessage().contains(reason), refused::getMessage);
  }

  private static void ask(K3s.Server server, String spec) {
    GenericKubernetesResource asked =
        Serialization.unmarshal(
            """
            apiVersion: kvorum.dev/v1alpha1
            kind: KVCluster
            metadata: {name: kv, namespace: default}
            spec: {storage: {size: 1Gi, chown: true}, %s}
            """
                .formatted(spec),
            GenericKubernetesResource.class);
    server.client().resource(asked).dryRun().create();
  }
}
