package dev.kvorum.operator.tls;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.Tls;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.Optional;

/** Keeps the nodes' certificate and the ConfigMap {@code NAME-trust}, and reports their state. */
public final class ClusterCertificates {

  private final KubernetesClient client;
  private final Keytool keytool = new Keytool();

  public ClusterCertificates(KubernetesClient client) {
    this.client = client;
  }

  /**
   * Writes nothing while the cluster is paused. Throws {@code KubernetesClientException} if the API
   * server fails to answer a read.
   *
   * @param secret the one that pods use, or are about to
   */
  public CertificateState reconcile(KVCluster cluster, String secret, Instant now) {
    CertificateStore store = new CertificateStore(client, cluster);
    boolean writes = !cluster.getSpec().pause();
    Optional<Step.Refuse> upkeep =
        writes && isOwn(cluster, secret)
            ? attempt(new OwnCa(store, keytool, cluster, now)::reconcile)
            : Optional.empty();
    try {
      NodeCertificate certificate = store.certificate(secret, now);
      Optional<Step.Refuse> unpublished =
          writes ? attempt(() -> publish(store, cluster, certificate, now)) : Optional.empty();
      return new CertificateState.Usable(certificate.expiry(), upkeep.or(() -> unpublished));
    } catch (CertificateProblem e) {
      return new CertificateState.Unusable(upkeep.orElseGet(e::refusal));
    }
  }

  /** A spec that names {@code NAME-tls} itself hands that Secret over to somebody else. */
  private static boolean isOwn(KVCluster cluster, String secret) {
    Optional<String> named = Optional.ofNullable(cluster.getSpec().tls()).map(Tls::secretName);
    return secret.equals(ObjectNames.tlsSecret(cluster.getMetadata().getName()))
        && named.filter(secret::equals).isEmpty();
  }

  private static void publish(
      CertificateStore store, KVCluster cluster, NodeCertificate certificate, Instant now)
      throws CertificateProblem {
    Optional<StoredFiles> stored = store.trust();
    if (stored.isPresent() && !stored.get().isMadeFor(cluster)) {
      throw new CertificateProblem(
          Reason.NAME_TAKEN,
          "ConfigMap %s exists and doesn't belong to this cluster, so it is left unchanged: give the cluster another name, or delete the object if it isn't needed"
              .formatted(stored.get().metadata().getName()));
    }
    store.writeTrust(
        stored,
        stored.map(TrustBundle::of).orElse(TrustBundle.EMPTY).withCurrent(certificate.cas(), now));
  }

  private interface Upkeep {
    void run() throws CertificateProblem;
  }

  private static Optional<Step.Refuse> attempt(Upkeep upkeep) {
    try {
      upkeep.run();
      return Optional.empty();
    } catch (CertificateProblem e) {
      return Optional.of(e.refusal());
    }
  }
}
