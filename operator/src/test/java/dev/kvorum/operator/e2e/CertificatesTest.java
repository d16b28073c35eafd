package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.tls.OpenSsl;
import dev.kvorum.operator.tls.OpenSsl.KeyFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The certificate of a closed cluster is replaced in every way. Kubelet makes each take minutes.
 */
@OnKubernetes
@Tag("security")
class CertificatesTest {

  private static final String CLOSED =
      "{'tls': {'nodes': 'Required'}, 'access': {'mode': 'Enforced'},"
          + " 'config': {'tls-new-ca-delay': '90s'}}";

  private static final String SECRET = ObjectNames.tlsSecret(TestCluster.NAME);

  /** Each {@code kubectl exec} takes processor time from the nodes. */
  private static final int LOOKS_PER_EXEC = 12;

  private static final Pattern EXPIRY =
      Pattern.compile(
          "kvorum_certificate_expiry_timestamp_seconds\\{[^}]*certificate=\"node\"[^}]*} (\\S+)");

  @TempDir Path scratch;

  @Test
  void operatorsCertificateAndCaAreReplacedUnseenByClients(TestCluster cluster) throws Exception {
    try (Clients clients = begin(cluster)) {
      List<String> pods = cluster.identities();
      X509Certificate first = awaitCertificateOtherThan(cluster, Optional.empty());
      cluster.secret(SECRET).delete();
      X509Certificate second = awaitCertificateOtherThan(cluster, Optional.of(first));
      assertEquals(first.getIssuerX500Principal(), second.getIssuerX500Principal());
      awaitShown(cluster, second, "a renewed certificate");

      cluster.secret(ObjectNames.caSecret(TestCluster.NAME)).delete();
      X509Certificate third = awaitCertificateOtherThan(cluster, Optional.of(second));
      assertNotEquals(second.getIssuerX500Principal(), third.getIssuerX500Principal());
      awaitShown(cluster, third, "a certificate of a new CA");
      assertEquals(pods, cluster.identities());
      roll(cluster);
      clients.judge().nothingFailed("a renewed certificate, a new CA");
    }
  }

  @Test
  void secretIsReplacedInOneWriteWithAndWithoutAnOperator(TestCluster cluster) throws Exception {
    try (Clients clients = begin(cluster)) {
      List<String> pods = cluster.identities();
      cluster.change("{'tls': {'secretName': '" + SECRET + "'}}");
      cluster.awaitSettled();
      Map<String, String> files = ofNewCa(cluster, KeyFormat.RSA_PKCS1, 90);
      Map<String, String> halfWritten = new TreeMap<>(files);
      halfWritten.put("tls.key", files.get("tls.key").substring(0, 300));
      write(cluster, halfWritten);
      cluster.awaitCondition("CertificatesValid", false, "tls.key is no complete");
      awaitShown(cluster, write(cluster, files), "a Secret that is replaced in one write");

      TestUser gone = TestUser.create(cluster, "gone", TestUser.WRITER);
      String token = gone.token();
      int operators = cluster.installation().scaleOperator(0);
      try {
        gone.resource().delete();
        X509Certificate unseen = write(cluster, ofNewCa(cluster, KeyFormat.P256_SEC1, 60));
        awaitShown(cluster, unseen, "the same without an operator");
      } finally {
        cluster.installation().scaleOperator(operators);
      }
      gone.awaitRefusalOf(token);
      assertEquals(pods, cluster.identities());
      roll(cluster);
      clients.judge().nothingFailed("a Secret replaced in one write, an operator that was away");
    }
  }

  private Clients begin(TestCluster cluster) throws IOException {
    assumeTrue(cluster.settings().isLong(), "certificates are replaced in the long form only");
    cluster.applyAnew(CLOSED);
    cluster.awaitSettled();
    return Clients.as(TestUser.create(cluster, "app", TestUser.WRITER), scratch);
  }

  /** Open connections outlive a certificate, so only new ones show that it works. */
  private static void roll(TestCluster cluster) {
    // kv has its CAs from the operator's ConfigMap, which kubelet brings a little later.
    cluster.exec(0, "timeout", "300", "sh", "-c", "until kv status; do sleep 5; done");
    cluster.change("{'config': {'request-timeout': '7s'}}");
    cluster.awaitSettled();
    cluster.awaitCondition("CertificatesValid", true, "is valid until");
  }

  private Map<String, String> ofNewCa(TestCluster cluster, KeyFormat format, int days)
      throws IOException {
    return new OpenSsl(scratch).issue(ObjectNames.tlsName(cluster.now()), format, days);
  }

  /** Replaces the data and nothing else, as cert-manager does. */
  private static X509Certificate write(TestCluster cluster, Map<String, String> files) {
    Map<String, String> data = OpenSsl.secret(cluster.namespace(), SECRET, files).getData();
    cluster.secret(SECRET).edit(secret -> secret.edit().withData(data).build());
    return certificate(data);
  }

  private static X509Certificate awaitCertificateOtherThan(
      TestCluster cluster, Optional<X509Certificate> former) {
    return Await.found(
        "the Secret has another certificate",
        () ->
            Optional.ofNullable(cluster.secret(SECRET).get())
                .map(secret -> certificate(secret.getData()))
                .filter(found -> former.filter(found::equals).isEmpty()));
  }

  /** Waits until all nodes show the certificate. The operator has to see them all the time. */
  private static void awaitShown(TestCluster cluster, X509Certificate certificate, String what) {
    long expiry = certificate.getNotAfter().toInstant().getEpochSecond();
    AtomicInteger looks = new AtomicInteger();
    Duration taken =
        cluster.await(
            "all nodes show " + what,
            now -> {
              var ready = TestCluster.condition(now, "Ready").orElseThrow();
              assertNotEquals("ClusterUnreachable", ready.getReason(), ready::getMessage);
              if (looks.incrementAndGet() % LOOKS_PER_EXEC != 0) {
                return Optional.of("not yet");
              }
              for (int node = 0; node < now.getSpec().replicas(); node++) {
                if (shownExpiry(cluster, node) != expiry) {
                  return Optional.of("not yet");
                }
              }
              return Optional.empty();
            });
    cluster.figure("%s: all nodes show it after %d s", what, taken.toSeconds());
  }

  private static long shownExpiry(TestCluster cluster, int node) {
    String script = LabelledPod.request("127.0.0.1", ObjectNames.ADMIN_PORT, "GET /metrics");
    return EXPIRY
        .matcher(cluster.exec(node, "bash", "-c", script))
        .results()
        .mapToLong(found -> (long) Double.parseDouble(found.group(1)))
        .findFirst()
        .orElse(0);
  }

  private static X509Certificate certificate(Map<String, String> data) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(
                  new ByteArrayInputStream(Base64.getDecoder().decode(data.get("tls.crt"))));
    } catch (CertificateException e) {
      throw new AssertionError(e);
    }
  }
}
