package dev.kvorum.operator.observe;

import static dev.kvorum.operator.Samples.TLS_NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.plan.DataOwner;
import dev.kvorum.operator.tls.CertificateProblem;
import dev.kvorum.operator.tls.ClusterCertificates;
import dev.kvorum.operator.tls.OpenSsl;
import dev.kvorum.operator.tls.OpenSsl.KeyFormat;
import dev.kvorum.operator.tls.TlsClients;
import dev.kvorum.operator.tls.TlsNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The operator trusts what the nodes trust, and a node that it can't verify is unknown. */
@EnableKubernetesMockClient(https = false, crud = true)
@Tag("slow")
class AdminTlsTest {

  private static final String ANSWERS = "answers";
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final KVCluster CLUSTER =
      Samples.cluster("tls: {nodes: Required, secretName: given}");

  KubernetesClient client;
  @TempDir Path scratch;

  private Duration passed = Duration.ZERO;
  private OpenSsl ca;
  private Map<String, String> first;
  private TlsClients operator;

  @BeforeEach
  void issue() throws IOException {
    ca = new OpenSsl(scratch);
    first = ca.issue(TLS_NAME, KeyFormat.RSA_PKCS1, 30);
    operator = new TlsClients(client, this::now);
  }

  @Test
  void chainWithTheRootFirstWorks() throws Exception {
    Map<String, String> files = OpenSsl.withRootFirst(first);
    write(files);
    assertEquals(ANSWERS, ask(files, files.get("ca.crt")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RSA-PSS",
        "RSA-PSS -pkeyopt rsa_pss_keygen_md:sha384 -pkeyopt rsa_pss_keygen_mgf1_md:sha384 -pkeyopt rsa_pss_keygen_saltlen:48"
      })
  void rsaPssKeyWorks(String algorithm) throws Exception {
    Map<String, String> files = ca.issueWithKey(TLS_NAME, algorithm);
    write(files);
    assertEquals(ANSWERS, ask(files, files.get("ca.crt")));
  }

  @Test
  void nodeIsKnownByItsCaAndTheClustersNameAtAnyAddress() throws Exception {
    write(first);
    String cas = first.get("ca.crt");
    assertEquals(ANSWERS, ask(first, cas));
    assertEquals(
        "the certificate lacks the DNS name " + TLS_NAME,
        ask(ca.issue("web.shop.svc", KeyFormat.P256_SEC1, 30), cas));
    assertEquals("no valid chain leads from the certificate to a CA of ca.crt", ask(other(), cas));
  }

  @Test
  void nodesAreReachedAtEachMomentOfASecretThatIsReplacedInOneWrite() throws Exception {
    write(first);
    assertEquals(ANSWERS, ask(first, first.get("ca.crt")));
    Map<String, String> second = other();
    String both = first.get("ca.crt") + second.get("ca.crt");
    write(second);
    passed = Duration.ofSeconds(20);
    assertEquals(ANSWERS, ask(first, first.get("ca.crt")), "kubelet hasn't brought the files");
    assertEquals(ANSWERS, ask(second, both), "a node that has restarted");
    passed = Duration.ofMinutes(3);
    assertEquals(ANSWERS, ask(second, second.get("ca.crt")), "a new node");
    operator = new TlsClients(client, this::now);
    assertEquals(ANSWERS, ask(first, both), "another operator, and a node that waits");
    passed = Duration.ofHours(25);
    assertNotEquals(ANSWERS, ask(first, both), "the former CA is dropped");
  }

  /** Otherwise the connection would still be anonymous when the node has got the new CA. */
  @Test
  void certificateIsPresentedToANodeThatNamesOnlyAnotherCa() throws Exception {
    write(first);
    String former = ca.issue("former", KeyFormat.P256_SEC1, 30).get("tls.crt");
    assertEquals(ANSWERS, ask(TlsNode.naming(first, former)));
  }

  @Test
  void unusableSecretLeavesTheFormerCertificateInUse() throws Exception {
    write(first);
    assertEquals(ANSWERS, ask(first, first.get("ca.crt")));
    write(Map.of("tls.crt", "half", "tls.key", ""));
    passed = Duration.ofMinutes(1);
    assertEquals(ANSWERS, ask(first, first.get("ca.crt")));
  }

  @Test
  void eachPodIsAskedAsItRunsAndOneWithTlsNeverWithout() throws Exception {
    Pod plain = pod(Samples.cluster(""));
    AdminEndpoints endpoints = new AdminEndpoints(client);
    assertThrows(CertificateProblem.class, () -> endpoints.of(CLUSTER, pod(CLUSTER)));
    write(first);
    assertEquals("http://10.0.0.1:9080/", endpoints.of(CLUSTER, plain).get().uri("/").toString());
    assertEquals(
        "https://10.0.0.1:9443/",
        endpoints.of(Samples.cluster(""), pod(CLUSTER)).get().uri("/").toString());
  }

  @Test
  void nodeThatCannotBeVerifiedIsUnknownAndNotDown() {
    client.resource(pod(CLUSTER)).create();
    Observation seen =
        new Observer(client, new NodeAdminClient(), new ExpansionRefusals(() -> 0))
            .observe(CLUSTER);
    assertEquals(Map.of(0, "there is no Secret given"), seen.unverified());
    assertTrue(seen.observed().pods().get(0).running());
  }

  private Instant now() {
    return Instant.now().plus(passed);
  }

  private Map<String, String> other() throws IOException {
    return new OpenSsl(scratch).issue(TLS_NAME, KeyFormat.P256_SEC1, 30);
  }

  private void write(Map<String, String> files) {
    var secret = client.resource(OpenSsl.secret("shop", "given", files));
    secret.delete();
    secret.create();
    new ClusterCertificates(client).reconcile(CLUSTER, DataOwner.NOBODY, "given", Set.of(), now());
  }

  /** Asks a node that shows and trusts this, and returns why that fails. */
  private String ask(Map<String, String> presented, String trusted) throws Exception {
    return ask(new TlsNode(presented, trusted));
  }

  private String ask(TlsNode node) throws Exception {
    try (node) {
      var endpoint = new AdminEndpoint(node.address(), Optional.of(operator.of(CLUSTER, "given")));
      NodePoll<StatusInfo> poll =
          NodePoll.of(
              new NodeAdminClient(HttpClient.newHttpClient(), TIMEOUT, TIMEOUT),
              new TreeMap<>(Map.of(0, endpoint)),
              AdminRoutes.STATUS.of());
      return poll.answers().containsKey(0) ? ANSWERS : poll.unverified().getOrDefault(0, "silent");
    }
  }

  private static Pod pod(KVCluster cluster) {
    return Samples.runningPod(cluster, "10.0.0.1");
  }
}
