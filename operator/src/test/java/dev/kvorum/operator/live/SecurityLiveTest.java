package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.Tls;
import dev.kvorum.operator.model.PodSecuritySettings;
import dev.kvorum.operator.tls.OpenSsl;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** TLS and access at a real API server. */
@ExtendWith(K3s.class)
class SecurityLiveTest {

  private static final String SIZE = "storage: {size: 1Gi}";

  @Test
  void tlsChangesByStepsAndRightsNeedIt(LiveCluster cluster) {
    cluster.create(3);
    refused(cluster, "{'tls':{'nodes':'Required'}}", "from Disabled to Required at once");
    refused(cluster, "{'access':{'mode':'Enforced'}}", "Enforced needs tls.nodes: Required");
    refused(cluster, "{'tls':{'clients':'Required'}}", "needs tls.nodes: Preferred or Required");
    // This is what kubectl makes of an unquoted Off.
    refused(cluster, "{'tls':{'nodes':false}}", "\"Disabled\", \"Preferred\", \"Required\"");
    change(cluster, "{'tls':{}}");
    refused(cluster, "{'tls':{'nodes':'Required'}}", "from Disabled to Required at once");
    change(cluster, "{'tls':{'nodes':'Preferred'}}");
    refused(cluster, "{'access':{'mode':'Enforced'}}", "Enforced needs tls.nodes: Required");

    change(cluster, "{'tls':{'nodes':'Required'},'access':{'mode':'Enforced'}}");
    refused(cluster, "{'tls':{'nodes':'Preferred'}}", "Enforced needs tls.nodes: Required");
    refused(cluster, "{'tls':null,'access':null}", "from Required to Disabled at once");
    refused(cluster, "{'tls':{'nodes':null},'access':null}", "from Required to Disabled at once");
    change(cluster, "{'tls':{'nodes':'Preferred'},'access':null}");
    change(cluster, "{'tls':null}");
  }

  @Test
  void tokensCrossAPlainIngressOnlyOnRequest(LiveCluster cluster) {
    String why = "tokens would cross the ingress in the clear";
    cluster.create(3, SIZE, "tls: {nodes: Required}", "ingress: {enabled: true}");
    refused(cluster, "{'access':{'mode':'Enforced'}}", why);
    change(cluster, "{'access':{'mode':'Enforced'},'ingress':{'tlsSecretName':'kv'}}");
    refused(cluster, "{'ingress':{'tlsSecretName':null}}", why);
    change(cluster, "{'ingress':{'tlsSecretName':null,'plain':true}}");
    // Now it is like a cluster from before the rule, which stays changeable.
    change(cluster, "{'ingress':{'plain':null}}");
    change(cluster, "{'shards':8}");
  }

  @Test
  void noPodIsRestartedForACertificateThatIsMissing(LiveCluster cluster) throws Exception {
    cluster.create(3);
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      assertTrue(cluster.condition("CertificatesValid").isEmpty());
      change(cluster, "{'tls':{'nodes':'Preferred','secretName':'given'}}");
      cluster.await("Accepted", false);
      assertEquals(
          "there is no Secret given", cluster.condition("CertificatesValid").get().getMessage());
      assertEquals(
          Tls.Nodes.DISABLED,
          PodSecuritySettings.of(cluster.set().getSpec().getTemplate().getSpec()).nodes());
      assertEquals("True", cluster.condition("Ready").get().getStatus());
      change(cluster, "{'tls':null}");
      cluster.awaitDesiredState();
    }
  }

  @Test
  void firstPodsWaitForTheirCertificateAndItsEndIsAnnounced(
      LiveCluster cluster, @TempDir Path scratch) throws Exception {
    String namespace = cluster.namespace();
    var files =
        new OpenSsl(scratch)
            .issue("kv-peers." + namespace + ".svc", OpenSsl.KeyFormat.RSA_PKCS1, 10);
    cluster.create(3, SIZE, "tls: {nodes: Required, secretName: given}");
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.await("CertificatesValid", false);
      assertNull(cluster.set());
      cluster.client().resource(OpenSsl.secret(namespace, "given", files)).create();
      change(cluster, "{'hibernate':true}"); // the fake nodes have no TLS
      var events =
          cluster
              .client()
              .v1()
              .events()
              .inNamespace(namespace)
              .withField("reason", "CertificateExpiring");
      Eventually.that("an Event warns", () -> !events.list().getItems().isEmpty(), cluster::status);
      assertTrue(events.list().getItems().getFirst().getMessage().contains("expires in 9 days"));
    }
  }

  private static void change(LiveCluster cluster, String spec) {
    cluster.patchSpec(spec.replace('\'', '"'));
  }

  private static void refused(LiveCluster cluster, String spec, String words) {
    var e = assertThrows(KubernetesClientException.class, () -> change(cluster, spec), spec);
    assertTrue(e.getStatus().getMessage().contains(words), e::getMessage);
  }
}
