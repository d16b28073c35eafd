package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.NodeTrust;
import dev.kvorum.client.tls.TlsFileException;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.plan.DataOwner;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * HTTP clients that prove themselves with the nodes' certificate, and trust what the nodes trust:
 * the CAs of their Secret, and the former ones in {@code NAME-trust}. Without the former ones:
 *
 * <ol>
 *   <li>cert-manager writes a certificate of a new CA, and that CA alone.
 *   <li>Nodes present their former certificate for ten more minutes, or until their files are
 *       usable.
 *   <li>The operator can verify none of them, and repairs nothing meanwhile.
 * </ol>
 */
public final class TlsClients {

  private static final Logger LOG = System.getLogger(TlsClients.class.getName());

  private static final Duration READ_AGAIN_AFTER = Duration.ofSeconds(10);
  private static final Duration FORGET_AFTER = Duration.ofMinutes(10);
  private static final Duration CONNECT = Duration.ofSeconds(2);

  private final KubernetesClient client;
  private final InstantSource clock;
  private final Map<Key, Entry> entries = new ConcurrentHashMap<>();

  private record Key(String clusterUid, String secret) {}

  private record Entry(AdminIdentity identity, NodeTrust trust, HttpClient http, Instant readAt) {}

  public TlsClients(KubernetesClient client, InstantSource clock) {
    this.client = client;
    this.clock = clock;
  }

  /**
   * The client for the pods that use this Secret. While the Secret is unusable the former client
   * stays, as the nodes keep their former files.
   */
  public HttpClient of(KVCluster cluster, String secret) throws CertificateProblem {
    Instant now = clock.instant();
    // A client that nobody refers to ends by itself once its requests have their answers.
    entries.values().removeIf(each -> each.readAt().plus(FORGET_AFTER).isBefore(now));
    Key key = new Key(cluster.getMetadata().getUid(), secret);
    Optional<Entry> last = Optional.ofNullable(entries.get(key));
    if (last.isPresent() && now.isBefore(last.get().readAt().plus(READ_AGAIN_AFTER))) {
      return last.get().http();
    }
    Entry entry;
    try {
      entry = read(cluster, secret, last, now);
    } catch (CertificateProblem e) {
      Entry kept = last.orElseThrow(() -> e);
      LOG.log(Level.DEBUG, "the former certificate stays in use: {0}", e.getMessage());
      entry = new Entry(kept.identity(), kept.trust(), kept.http(), now);
    }
    entries.put(key, entry);
    return entry.http();
  }

  private Entry read(KVCluster cluster, String secret, Optional<Entry> last, Instant now)
      throws CertificateProblem {
    CertificateStore store = new CertificateStore(client, cluster, DataOwner.UNKNOWN);
    NodeSecretContent certificate = store.certificate(secret, now);
    TrustBundle bundle = store.published(store.trust()).withCurrent(certificate.cas(), now);
    NodeTrust trust = new NodeTrust(bundle.cas(), ObjectNames.tlsName(cluster));
    AdminIdentity identity =
        last.map(each -> each.identity().after(certificate, now))
            .orElseGet(() -> AdminIdentity.of(certificate));
    boolean isSame =
        last.filter(each -> each.trust().equals(trust))
            .filter(
                each -> each.identity().presented().chain().equals(identity.presented().chain()))
            .isPresent();
    return new Entry(
        identity, trust, isSame ? last.get().http() : http(identity.presented(), trust), now);
  }

  private HttpClient http(CertifiedKey identity, NodeTrust trust) throws CertificateProblem {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(
          new KeyManager[] {identity.keyManager()},
          new TrustManager[] {new NodeCertificateVerifier(trust, clock)},
          null);
      return HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(CONNECT)
          .sslContext(context)
          .build();
    } catch (GeneralSecurityException | TlsFileException e) {
      throw CertificateProblem.unusable("TLS can't use the certificate: " + e.getMessage());
    }
  }
}
