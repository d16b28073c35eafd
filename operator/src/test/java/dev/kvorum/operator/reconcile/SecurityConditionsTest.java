package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.NodeSecurity;
import dev.kvorum.operator.model.SecurityRollout;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.tls.CertificateState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SecurityConditionsTest {

  private static final String CLOSED = "tls: {nodes: Required}, access: {mode: Enforced}";
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

  private final ObjectNode status = JsonNodeFactory.instance.objectNode();
  private final ObjectNode security = status.putObject("security");
  private final SortedMap<Integer, String> unverified = new TreeMap<>();
  private CertificateState certificates = expiringIn(300, 3000);

  @Test
  void securedNamesAllThatIsOpen() {
    assertEquals(
        "False AccessOpen: requests need no token; nodes take plain connections from whoever"
            + " claims to be a node",
        condition("Secured", "", ""));
    assertTrue(condition("Secured", CLOSED, CLOSED).startsWith("True Secured"));
    assertTrue(condition("Secured", CLOSED, "tls: {nodes: Required}").startsWith("False Access"));
    assertTrue(
        condition("Secured", CLOSED + ", ingress: {enabled: true}", CLOSED)
            .startsWith("False PlainIngress"));
    assertTrue(
        condition("Secured", CLOSED + ", ingress: {enabled: true, tlsSecretName: a}", CLOSED)
            .startsWith("True"));
    assertTrue(
        condition("Secured", CLOSED + ", httpRoute: {enabled: true, gateway: a}", CLOSED)
            .endsWith("whether the Gateway has TLS is not checked"));
  }

  @Test
  void nodesWhoseClientsNeedTlsTakeNoPlainPeersUnlessTheyAreOld() {
    String spec = "tls: {nodes: Preferred, clients: Required}";
    security.put("tlsNodes", "required");
    assertEquals("False AccessOpen: requests need no token", condition("Secured", spec, spec));
    security.put("tlsNodes", "preferred");
    assertTrue(condition("Secured", spec, spec).contains("nodes take plain connections"));
  }

  @Test
  void anIngressThatMayBePlainIsNotAccusedOfWhatTheOperatorCannotSee() {
    assertEquals(
        "False PlainIngress: the ingress has no certificate, so tokens reach it in the clear unless"
            + " a load balancer ends TLS before it",
        condition("Secured", CLOSED + ", ingress: {enabled: true, plain: true}", CLOSED));
  }

  @Test
  void warningBeginsThreeWeeksBeforeCertificateOrCaExpires() {
    certificates = expiringIn(22, 3000);
    assertEquals(Optional.empty(), conditions(CLOSED, CLOSED).expiring(NOW));
    certificates = expiringIn(21, 3000);
    assertEquals(
        "True Expiring: the nodes' certificate expires in 21 days, at 2030-01-22T00:00:00Z",
        condition("CertificatesValid", CLOSED, CLOSED));
    certificates = expiringIn(300, 3);
    assertTrue(conditions(CLOSED, CLOSED).expiring(NOW).get().contains("CA expires in 3 days"));
  }

  @Test
  void troubleOfOneNodeIsNamed() {
    security.put("certificateProblem", "the key is cut off");
    assertEquals(
        "False FilesRefused: kv-0 keeps its former certificate: the key is cut off",
        condition("CertificatesValid", CLOSED, CLOSED));
    unverified.put(1, "another CA");
    assertEquals(
        "False NodeUnverified: the state of kv-1 is unknown, as TLS with it fails: another CA",
        condition("CertificatesValid", CLOSED, CLOSED));
  }

  private static CertificateState expiringIn(int days, int caDays) {
    return new CertificateState.Usable(
        new CertificateState.Expiry(
            NOW.plus(Duration.ofDays(days)), NOW.plus(Duration.ofDays(caDays))),
        Optional.empty());
  }

  private String condition(String type, String spec, String pod) {
    return conditions(spec, pod).all(new ConditionMetadata(1, List.of(), NOW)).stream()
        .filter(each -> each.getType().equals(type))
        .map(each -> "%s %s: %s".formatted(each.getStatus(), each.getReason(), each.getMessage()))
        .findFirst()
        .orElseThrow();
  }

  /**
   * @param pod the spec that the pods were made for
   */
  private SecurityConditions conditions(String spec, String pod) {
    KVCluster cluster = Samples.cluster(spec);
    List<NodeSecurity> pods = List.of(NodeSecurity.of(Samples.cluster(pod)));
    var seen =
        new ObservedState(
            Optional.empty(),
            OptionalInt.empty(),
            new TreeMap<>(),
            new TreeMap<>(),
            Optional.empty());
    return new SecurityConditions(
        cluster,
        new SecurityRollout(NodeSecurity.of(cluster), pods, pods, Optional.empty()),
        certificates,
        new Observation(
            seen,
            Optional.empty(),
            Optional.empty(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(Map.of(0, AdminJson.read(status, StatusInfo.class))),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            unverified,
            Optional.of(List.of())));
  }
}
