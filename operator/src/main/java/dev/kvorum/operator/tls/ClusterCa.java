package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.Keytool;
import dev.kvorum.client.tls.NodeTrust;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.plan.Reason;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The operator's CA for one cluster: keeps the Secrets {@code NAME-ca} and {@code NAME-tls}. */
final class ClusterCa {

  private static final Logger LOG = System.getLogger(ClusterCa.class.getName());

  private static final int CA_DAYS = 3650;
  private static final int CERTIFICATE_DAYS = 365;

  /** A new certificate is valid also for a machine whose clock is behind by this much. */
  private static final Duration BACKDATED = Duration.ofHours(1);

  /**
   * The fingerprint of the certificate that the operator has written. Labels don't suffice: they
   * stay when cert-manager takes the Secret over.
   */
  private static final String ISSUED = "kvorum.dev/issued";

  /** So long before the CA expires, its successor is published, for clients that copy the CAs. */
  private static final Duration SUCCESSOR_PUBLISHED = Duration.ofDays(365);

  /** So long before the CA expires, its successor takes over. That is well before any alert. */
  private static final Duration SUCCESSOR_USED = Duration.ofDays(60);

  /** Begins the names of the successor's files in the Secret. They are empty after it took over. */
  private static final String NEXT = "next-";

  private final CertificateStore store;
  private final CertificateIssuer issuer;
  private final KVCluster cluster;
  private final String name;
  private final Instant now;

  private record Ca(CertifiedKey key, Instant since, Optional<CertifiedKey> successor) {

    List<X509Certificate> trusted() {
      return Stream.concat(Stream.of(key), successor.stream())
          .flatMap(each -> each.chain().stream())
          .toList();
    }
  }

  ClusterCa(CertificateStore store, CertificateIssuer issuer, KVCluster cluster, Instant now) {
    this.store = store;
    this.issuer = issuer;
    this.cluster = cluster;
    this.name = cluster.getMetadata().getName();
    this.now = now;
  }

  /** Makes what is missing, and renews what is due. */
  void reconcile() throws CertificateProblem {
    String secret = ObjectNames.tlsSecret(name);
    Optional<StoredFiles> stored = store.secret(secret);
    Optional<CertifiedKey> current =
        stored.isPresent() ? Optional.of(issued(stored.get())) : Optional.empty();
    Ca ca = ca();
    TrustBundle bundle =
        stored.map(TrustBundle::of).orElse(TrustBundle.EMPTY).withCurrent(ca.trusted(), now);
    NodeTrust trust = new NodeTrust(bundle.cas(), ObjectNames.tlsName(cluster));
    boolean isDue = current.filter(key -> !Renewal.isDue(key, trust, ca.since(), now)).isEmpty();
    CertifiedKey key =
        isDue ? issuer.node(ca.key(), dnsNames(), validity(CERTIFICATE_DAYS)) : current.get();
    Map<String, String> files = new TreeMap<>(key.files());
    files.putAll(bundle.files());
    Map<String, String> annotations = new TreeMap<>(bundle.annotations());
    annotations.put(ISSUED, TrustBundle.fingerprint(key.certificate()));
    store.writeSecret(secret, stored, files, annotations);
    if (isDue) {
      log(secret, key);
    }
  }

  private CertifiedKey issued(StoredFiles stored) throws CertificateProblem {
    CertifiedKey key = read(stored);
    if (!TrustBundle.fingerprint(key.certificate()).equals(stored.annotations().get(ISSUED))) {
      throw notOurs(stored);
    }
    return key;
  }

  private Ca ca() throws CertificateProblem {
    String secret = ObjectNames.caSecret(name);
    Optional<StoredFiles> stored = store.secret(secret);
    if (stored.isEmpty()) {
      CertifiedKey made = issuer.ca(name, validity(CA_DAYS));
      store.writeSecret(secret, stored, made.files(), Map.of());
      log(secret, made);
      return new Ca(made, now, Optional.empty());
    }
    return renewed(secret, stored.get());
  }

  /** Replaces a CA before it expires. Its successor is trusted first, and used later (rule S1). */
  private Ca renewed(String secret, StoredFiles stored) throws CertificateProblem {
    CertifiedKey key = read(stored);
    Instant since = Instant.parse(stored.metadata().getCreationTimestamp());
    Instant expiry = key.certificate().getNotAfter().toInstant();
    if (now.isAfter(expiry) && stored.withPrefix(NEXT).files().isEmpty()) {
      // The operator's date may be wrong, and clients would not know a CA that is made now.
      throw CertificateProblem.unusable("the CA has expired; delete the Secret to get a new one")
          .inSecret(secret);
    }
    if (now.isBefore(expiry.minus(SUCCESSOR_PUBLISHED))) {
      store.updateOwners(secret, stored);
      return new Ca(key, since, Optional.empty());
    }
    StoredFiles next = stored.withPrefix(NEXT);
    CertifiedKey successor =
        next.files().isEmpty() ? issuer.ca(name, validity(CA_DAYS)) : read(next);
    Instant published = successor.certificate().getNotBefore().toInstant().plus(BACKDATED);
    boolean takesOver =
        now.isAfter(expiry)
            || (now.isAfter(expiry.minus(SUCCESSOR_USED))
                && now.isAfter(published.plus(TrustBundle.OVERLAP)));
    Map<String, String> files = new TreeMap<>(takesOver ? successor.files() : Map.of());
    successor.files().forEach((file, text) -> files.put(NEXT + file, takesOver ? "" : text));
    store.writeSecret(secret, Optional.of(stored), files, Map.of());
    if (next.files().isEmpty()) {
      log(secret, successor);
    }
    return takesOver
        ? new Ca(successor, since, Optional.empty())
        : new Ca(key, since, Optional.of(successor));
  }

  private CertifiedKey read(StoredFiles stored) throws CertificateProblem {
    if (!stored.isMadeFor(cluster)) {
      throw notOurs(stored);
    }
    try {
      return CertifiedKey.of(stored.files());
    } catch (CertificateProblem e) {
      throw CertificateProblem.unusable(e.getMessage() + "; delete the Secret to get a new one")
          .inSecret(stored.metadata().getName());
    }
  }

  private static CertificateProblem notOurs(StoredFiles stored) {
    return new CertificateProblem(
        Reason.NAME_TAKEN,
        "Secret %s was written by somebody else, so it is left unchanged: name the nodes' Secret in tls.secretName, or delete this one if it isn't needed"
            .formatted(stored.metadata().getName()));
  }

  /** The names of both Services and of the pods, and localhost for {@code kubectl port-forward}. */
  private List<String> dnsNames() {
    String peers = ObjectNames.tlsName(cluster);
    String service = name + "." + cluster.getMetadata().getNamespace();
    return List.of(
        peers,
        peers + ".cluster.local",
        "*." + peers,
        "*." + peers + ".cluster.local",
        ObjectNames.peers(name),
        name,
        service,
        service + ".svc",
        service + ".svc.cluster.local",
        "localhost");
  }

  private Keytool.Validity validity(int days) {
    return new Keytool.Validity(now.minus(BACKDATED), days);
  }

  private void log(String secret, CertifiedKey key) {
    LOG.log(
        Level.INFO,
        "{0}/{1}: Secret {2} has a new certificate, which is valid until {3}",
        cluster.getMetadata().getNamespace(),
        name,
        secret,
        key.certificate().getNotAfter().toInstant());
  }
}
