package dev.kvorum.operator.tls;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.Tls;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.plan.DataOwner;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Keeps the nodes' certificate and the ConfigMap {@code NAME-trust}, and reports their state. */
public final class ClusterCertificates {

  private final KubernetesClient client;
  private final CertificateIssuer issuer = new CertificateIssuer();

  public ClusterCertificates(KubernetesClient client) {
    this.client = client;
  }

  /**
   * While the cluster is paused, only owner references are written: a user who sets Retain may
   * delete the cluster next. Throws {@code KubernetesClientException} if the API server fails to
   * answer a read.
   *
   * @param owner that of the volumes, which the Secrets follow
   * @param secret the one that pods use, or are about to
   * @param presented the serial numbers of the certificates that nodes report
   */
  public CertificateState reconcile(
      KVCluster cluster, DataOwner owner, String secret, Set<String> presented, Instant now) {
    CertificateStore store = new CertificateStore(client, cluster, owner);
    Optional<Step.Refuse> upkeep = attempt(() -> keep(store, cluster, secret, now));
    try {
      NodeSecretContent certificate = store.certificate(secret, now);
      Optional<Step.Refuse> unpublished =
          attempt(() -> publish(store, cluster, certificate, presented, now));
      return new CertificateState.Usable(certificate.expiry(), upkeep.or(() -> unpublished));
    } catch (CertificateProblem e) {
      return new CertificateState.Unusable(upkeep.orElseGet(e::refusal));
    }
  }

  /** The CAs of {@code NAME-trust} as PEM; empty while the cluster has no such ConfigMap. */
  public static Optional<String> publishedCas(KubernetesClient client, KVCluster cluster) {
    return new CertificateStore(client, cluster, DataOwner.UNKNOWN)
        .trust()
        .filter(stored -> stored.isMadeFor(cluster))
        .map(stored -> stored.files().get(ObjectNames.CA_KEY));
  }

  private void keep(CertificateStore store, KVCluster cluster, String secret, Instant now)
      throws CertificateProblem {
    if (!isOwn(cluster, secret)) {
      return;
    }
    if (!cluster.getSpec().pause()) {
      new ClusterCa(store, issuer, cluster, now).reconcile();
      return;
    }
    for (String name : List.of(ObjectNames.caSecret(cluster.getMetadata().getName()), secret)) {
      Optional<StoredFiles> stored = store.secret(name).filter(files -> files.isMadeFor(cluster));
      if (stored.isPresent()) {
        store.updateOwners(name, stored.get());
      }
    }
  }

  /** A spec that names {@code NAME-tls} itself hands that Secret over to somebody else. */
  private static boolean isOwn(KVCluster cluster, String secret) {
    Optional<String> named = Optional.ofNullable(cluster.getSpec().tls()).map(Tls::secretName);
    return secret.equals(ObjectNames.tlsSecret(cluster.getMetadata().getName()))
        && named.filter(secret::equals).isEmpty();
  }

  private static void publish(
      CertificateStore store,
      KVCluster cluster,
      NodeSecretContent certificate,
      Set<String> presented,
      Instant now)
      throws CertificateProblem {
    Optional<StoredFiles> stored = store.trust();
    if (stored.isPresent() && !stored.get().isMadeFor(cluster)) {
      throw new CertificateProblem(
          Reason.NAME_TAKEN,
          "ConfigMap %s exists and doesn't belong to this cluster, so it is left unchanged: give the cluster another name, or delete the object if it isn't needed"
              .formatted(stored.get().metadata().getName()));
    }
    TrustBundle bundle = store.published(stored);
    if (!cluster.getSpec().pause()) {
      store.writeTrust(stored, bundle.withCurrent(certificate.cas(), now));
      if (presented.equals(Set.of(certificate.identity().serial()))) {
        store.writeIssuer(certificate.issuer());
      }
    } else if (stored.isPresent()) {
      store.writeTrust(stored, bundle);
    }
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
