package dev.kvorum.operator.tls;

import static dev.kvorum.operator.Samples.TLS_NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.model.NodeStatefulSet;
import dev.kvorum.operator.plan.DataOwner;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import dev.kvorum.operator.tls.OpenSsl.KeyFormat;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@EnableKubernetesMockClient(https = false, crud = true)
@Tag("slow")
class ClusterCertificatesTest {

  private static final String OWN = "tls: {nodes: Required}";
  private static final String GIVEN = "tls: {nodes: Required, secretName: kv-tls}";

  KubernetesMockServer api;
  KubernetesClient client;
  @TempDir Path scratch;
  private DataOwner owner = DataOwner.NOBODY;
  private Set<String> presented = Set.of();

  @Test
  void ownCertificateIsIssuedOnceAndRenewedAfterEightMonths() throws Exception {
    usable(OWN, Duration.ZERO);
    X509Certificate first = certificate();
    List<X509Certificate> cas = trusted();
    String names = first.getSubjectAlternativeNames().toString();
    for (String name : List.of(TLS_NAME, "kv.shop.svc", "kv", "localhost", "*." + TLS_NAME)) {
      assertTrue(names.contains("[2, " + name + "]"), names);
    }
    assertEquals(List.of(), secret("kv-ca").get().getMetadata().getOwnerReferences());
    String version = version("kv-tls");
    usable(OWN, Duration.ofDays(243));
    assertEquals(version, version("kv-tls"));
    usable(OWN, Duration.ofDays(244));
    assertNotEquals(first.getPublicKey(), certificate().getPublicKey());
    assertEquals(cas, trusted());
    usable(OWN, Duration.ofDays(2000)); // an operator that was away until it had expired
  }

  @Test
  void newCaIsTrustedBeforeItIsUsedAndTheOldOneForADay() throws Exception {
    usable(OWN, Duration.ZERO);
    X509Certificate first = certificate();
    X509Certificate oldCa = inSecret().getFirst();
    secret("kv-ca").delete();
    usable(OWN, Duration.ZERO);
    X509Certificate newCa = inSecret().getFirst();
    assertEquals(List.of(newCa, oldCa), inSecret());
    assertEquals(List.of(newCa, oldCa), trusted());
    usable(OWN, Duration.ofMinutes(1));
    assertEquals(first, certificate());
    usable(OWN, Duration.ofMinutes(3));
    certificate().verify(newCa.getPublicKey());
    usable(OWN, Duration.ofHours(23));
    assertEquals(List.of(newCa, oldCa), inSecret());
    usable(OWN, Duration.ofHours(25));
    assertEquals(List.of(newCa), inSecret());
  }

  @Test
  void eachCaGetsASuccessorThatIsPublishedTenMonthsBeforeItIsUsed() throws Exception {
    usable(OWN, Duration.ZERO);
    for (int made : List.of(0, 3286)) {
      X509Certificate oldCa = inSecret().getFirst();
      usable(OWN, Duration.ofDays(made + 3284));
      assertEquals(List.of(oldCa), trusted());

      usable(OWN, Duration.ofDays(made + 3286));
      X509Certificate newCa = trusted().getLast();
      String version = version("kv-ca");
      usable(OWN, Duration.ofDays(made + 3589));
      assertEquals(version, version("kv-ca"));
      assertEquals(List.of(oldCa, newCa), inSecret());
      certificate().verify(oldCa.getPublicKey());

      usable(OWN, Duration.ofDays(made + 3591));
      assertEquals(List.of(newCa, oldCa), trusted());
      certificate().verify(newCa.getPublicKey());
      usable(OWN, Duration.ofDays(made + 3593));
      assertEquals(List.of(newCa), inSecret());
    }
  }

  @Test
  void aSuccessorThatIsMadeLateIsStillPublishedForADay() throws Exception {
    usable(OWN, Duration.ZERO);
    X509Certificate oldCa = inSecret().getFirst();
    Duration late = Duration.ofDays(3640);

    usable(OWN, late);
    usable(OWN, late.plusHours(23));
    certificate().verify(oldCa.getPublicKey());
    X509Certificate newCa = trusted().get(1);
    usable(OWN, late.plusHours(25));
    certificate().verify(newCa.getPublicKey());
  }

  @Test
  void aDateFarAheadReplacesNoCa() {
    usable(OWN, Duration.ZERO);
    String version = version("kv-ca");

    assertInstanceOf(CertificateState.Unusable.class, reconcile(OWN, Duration.ofDays(15_000)));
    assertEquals(version, version("kv-ca"));
  }

  @Test
  void formerCaGoesAtOnceWithTheObjectsThatHaveIt() throws Exception {
    run(3);
    secret("kv-ca").delete();
    usable(OWN, Duration.ZERO);
    X509Certificate newCa = inSecret().getFirst();

    usable(OWN, Duration.ofMinutes(3));
    present();
    secret("kv-tls").delete();
    deleteTrust();
    usable(OWN, Duration.ofMinutes(15));
    assertEquals(List.of(newCa), inSecret());
    assertEquals(List.of(newCa), trusted());
    certificate().verify(newCa.getPublicKey());
  }

  @Test
  void caThatNodesPresentIsPublishedThoughAllObjectsAreDeletedOneByOne() throws Exception {
    run(3);
    X509Certificate oldCa = inSecret().getFirst();

    secret("kv-ca").delete();
    secret("kv-tls").delete();
    usable(OWN, Duration.ZERO);
    deleteTrust();
    usable(OWN, Duration.ZERO);

    assertEquals(List.of(inSecret().getFirst(), oldCa), trusted());
    assertEquals(1, inSecret().size());
  }

  @Test
  void caThatNoNodePresentsDoesNotComeBack() throws Exception {
    run(0);

    secret("kv-ca").delete();
    secret("kv-tls").delete();
    deleteTrust();
    usable(OWN, Duration.ZERO);

    assertEquals(inSecret(), trusted());
  }

  @Test
  void formerCaOfAGivenSecretIsPublishedForADay() throws Exception {
    give();
    usable(GIVEN, Duration.ZERO);
    X509Certificate oldCa = inSecret().getFirst();
    give();
    String version = version("kv-tls");
    usable(GIVEN, Duration.ZERO);
    usable(GIVEN, Duration.ofHours(23));
    assertEquals(List.of(inSecret().getFirst(), oldCa), trusted());
    usable(GIVEN, Duration.ofHours(25));
    assertEquals(inSecret(), trusted());
    assertEquals(version, version("kv-tls"));
    assertNull(secret("kv-ca").get());
  }

  @Test
  void formerCaOfAGivenSecretGoesAtOnceWithTheConfigMap() throws Exception {
    client.resource(NodeStatefulSet.of(Samples.cluster(GIVEN), 3, new Quantity("1Gi"))).create();
    for (int issuers = 1; issuers <= 2; issuers++) {
      give();
      presented = Set.of(certificate().getSerialNumber().toString(16));
      usable(GIVEN, Duration.ZERO);
      assertEquals(issuers, trusted().size());
    }

    deleteTrust();
    usable(GIVEN, Duration.ZERO);

    assertEquals(inSecret(), trusted());
  }

  @Test
  void secretsOfOthersAreNeverWritten() throws Exception {
    client.resource(OpenSsl.secret("shop", "kv-ca", Map.of("tls.crt", "theirs"))).create();
    String version = version("kv-ca");
    assertEquals(Reason.NAME_TAKEN, unusable(OWN).reason());
    assertEquals(version, version("kv-ca"));
    secret("kv-ca").delete();

    usable(OWN, Duration.ZERO);
    Secret takenOver = secret("kv-tls").get(); // it keeps the operator's labels
    takenOver.setData(issued().getData());
    client.resource(takenOver).update();
    version = version("kv-tls");
    assertEquals(Reason.NAME_TAKEN, upkeep(OWN).orElseThrow().reason());
    usable(GIVEN, Duration.ZERO);
    assertEquals(version, version("kv-tls"));
  }

  @Test
  void configMapOfOthersIsNeverWritten() throws Exception {
    give();
    var map = new ConfigMapBuilder().withNewMetadata().withName("kv-trust").endMetadata().build();
    client.resource(map).inNamespace("shop").create();
    assertEquals(Reason.NAME_TAKEN, upkeep(GIVEN).orElseThrow().reason());
    assertEquals(Map.of(), client.resource(map).inNamespace("shop").get().getData());
  }

  @Test
  void missingSecretAndMissingRightAreToldApart() {
    assertEquals("there is no Secret kv-tls", unusable(GIVEN).because());
    assertEquals("there is no Secret kv-tls", unusable(OWN + ", pause: true").because());
    api.expect()
        .get()
        .withPath("/api/v1/namespaces/shop/secrets/kv-tls")
        .andReturn(403, "")
        .always();
    Step.Refuse forbidden = unusable(OWN);
    assertEquals(Reason.SECRET_FORBIDDEN, forbidden.reason());
    assertTrue(forbidden.because().contains("kvorum-operator-secrets"), forbidden.because());
  }

  @Test
  void secretsGoWithAClusterThatDeletesItsData() {
    usable(OWN, Duration.ZERO);
    owner = DataOwner.RESOURCE;
    usable(OWN + ", storage: {size: 1Gi, retain: Delete}", Duration.ZERO);
    assertTrue(secret("kv-ca").get().hasOwnerReferenceFor("1"));
    assertTrue(secret("kv-tls").get().hasOwnerReferenceFor("1"));
  }

  @Test
  void ownersFollowTheRetentionOfAPausedCluster() throws Exception {
    usable(OWN, Duration.ZERO);
    X509Certificate first = certificate();
    owner = DataOwner.RESOURCE;
    usable(OWN + ", pause: true, storage: {size: 1Gi, retain: Delete}", Duration.ofDays(300));
    assertTrue(secret("kv-ca").get().hasOwnerReferenceFor("1"));
    assertTrue(secret("kv-tls").get().hasOwnerReferenceFor("1"));
    var trust = client.configMaps().inNamespace("shop").withName("kv-trust");
    assertTrue(trust.get().hasOwnerReferenceFor("1"));
    assertEquals(first, certificate());
  }

  @Test
  void retainedCaDoesNotGoWithAClusterThatIsNotAccepted() {
    usable(OWN, Duration.ZERO);
    for (DataOwner each : List.of(DataOwner.UNKNOWN, DataOwner.NOBODY)) {
      owner = each;
      usable(OWN + ", storage: {size: 1Gi, retain: Delete}", Duration.ZERO);
      assertEquals(List.of(), secret("kv-ca").get().getMetadata().getOwnerReferences());
    }
  }

  /** Creates the StatefulSet, whose nodes have presented the operator's first certificate. */
  private void run(int nodes) throws CertificateProblem {
    client.resource(NodeStatefulSet.of(Samples.cluster(OWN), nodes, new Quantity("1Gi"))).create();
    usable(OWN, Duration.ZERO);
    present();
  }

  private void present() throws CertificateProblem {
    presented = Set.of(certificate().getSerialNumber().toString(16));
    usable(OWN, Duration.ZERO);
  }

  private void deleteTrust() {
    client.configMaps().inNamespace("shop").withName("kv-trust").delete();
  }

  private CertificateState reconcile(String spec, Duration later) {
    return new ClusterCertificates(client)
        .reconcile(Samples.cluster(spec), owner, "kv-tls", presented, Instant.now().plus(later));
  }

  private void usable(String spec, Duration later) {
    CertificateState state = reconcile(spec, later);
    assertEquals(
        Optional.empty(),
        assertInstanceOf(CertificateState.Usable.class, state, state::toString).upkeep());
  }

  private Optional<Step.Refuse> upkeep(String spec) {
    return assertInstanceOf(CertificateState.Usable.class, reconcile(spec, Duration.ZERO)).upkeep();
  }

  private Step.Refuse unusable(String spec) {
    return assertInstanceOf(CertificateState.Unusable.class, reconcile(spec, Duration.ZERO)).why();
  }

  private void give() throws Exception {
    secret("kv-tls").delete();
    client.resource(issued()).create();
  }

  private Secret issued() throws Exception {
    return OpenSsl.secret(
        "shop", "kv-tls", new OpenSsl(scratch).issue(TLS_NAME, KeyFormat.P256_SEC1, 30));
  }

  private Resource<Secret> secret(String name) {
    return client.secrets().inNamespace("shop").withName(name);
  }

  private String version(String name) {
    return secret(name).get().getMetadata().getResourceVersion();
  }

  private X509Certificate certificate() throws CertificateProblem {
    return CertifiedKey.of(StoredFiles.of(secret("kv-tls").get()).files()).certificate();
  }

  private List<X509Certificate> inSecret() {
    return TrustBundle.of(StoredFiles.of(secret("kv-tls").get())).cas();
  }

  private List<X509Certificate> trusted() {
    var map = client.configMaps().inNamespace("shop").withName("kv-trust").get();
    return TrustBundle.of(StoredFiles.of(map)).cas();
  }
}
