package dev.kvorum.operator.observe;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.model.PodSecuritySettings;
import dev.kvorum.operator.tls.CertificateProblem;
import dev.kvorum.operator.tls.TlsClients;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Finds a pod's admin port by what that pod runs with, since pods differ during a roll. A pod with
 * TLS is never asked without it.
 */
final class AdminEndpoints {

  private final TlsClients tlsClients;

  AdminEndpoints(KubernetesClient client) {
    this.tlsClients = new TlsClients(client, InstantSource.system());
  }

  /** Empty unless the pod's node runs. */
  Optional<AdminEndpoint> of(KVCluster cluster, Pod pod) throws CertificateProblem {
    Optional<String> host = PodState.address(pod);
    if (host.isEmpty() || !PodState.runs(pod)) {
      return Optional.empty();
    }
    Optional<String> secret = PodSecuritySettings.of(pod.getSpec()).secret();
    return Optional.of(
        secret.isEmpty()
            ? AdminEndpoint.plain(host.get() + ":" + ObjectNames.ADMIN_PORT)
            : new AdminEndpoint(
                host.get() + ":" + ObjectNames.ADMIN_TLS_PORT,
                Optional.of(tlsClients.of(cluster, secret.get()))));
  }
}
