package dev.kvorum.kvnode.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.tls.NodeTrust;
import dev.kvorum.client.tls.PemFile;
import dev.kvorum.client.tls.TlsFileException;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which files a node can use. */
@Tag("slow")
class NodeCertificatesTest {

  private static final TestCa CA = new TestCa("cluster");
  private static final TestCa.Issued NODE = CA.issue();
  private final Instant later = Instant.now().plus(Duration.ofDays(100));

  @ParameterizedTest
  @CsvSource({
    "RSA, PRIVATE KEY",
    "RSA, RSA PRIVATE KEY",
    "RSASSA-PSS, RSA-PSS PRIVATE KEY",
    "EC, PRIVATE KEY",
    "EC, EC PRIVATE KEY",
    "Ed25519, PRIVATE KEY"
  })
  void keysAreReadInAllFormsThatCertManagerWrites(String algorithm, String label) throws Exception {
    var issued = CA.issue(TestCa.NAME, TestCa.keys(algorithm), later, TestCa.bothUsages());
    byte[] der = issued.keys().getPrivate().getEncoded();
    if (!label.equals("PRIVATE KEY")) {
      der = PrivateKeyInfo.getInstance(der).parsePrivateKey().toASN1Primitive().getEncoded();
    }
    NodeCertificates read = check(issued.chainPem(), PemFile.encode(label, der), CA.pem());
    assertEquals(issued.certificate(), read.identity().certificate());
  }

  @Test
  void filesMayHaveCommentsWindowsLineEndsAndAByteOrderMark() throws Exception {
    String both = "ï»¿Bag Attributes\n" + NODE.keyPem() + "# issued today\n" + NODE.chainPem();
    String file = both.replace("\n", "\r\n");
    assertEquals(
        CA.certificate(), check(file, file, new TestCa("other").pem() + CA.pem()).issuer());
  }

  @Test
  void theChainMayLeadThroughAnIntermediateCa() throws Exception {
    TestCa.Issued issued = CA.intermediate("team").issue();
    assertEquals(CA.certificate(), check(issued.chainPem(), issued.keyPem(), CA.pem()).issuer());
  }

  @ParameterizedTest
  @ValueSource(strings = {"EC", "Ed25519"})
  void theChainMayBeginWithTheRoot(String algorithm) throws Exception {
    TestCa team = CA.intermediate("team");
    var issued = team.issue(TestCa.NAME, TestCa.keys(algorithm), later, TestCa.bothUsages());
    String file = CA.pem() + team.pem() + issued.chainPem().replace(team.pem(), "");
    assertEquals(
        List.of(issued.certificate(), team.certificate(), CA.certificate()),
        presented(file, issued.keyPem()));
  }

  @Test
  void anRsaPssKeyCompletesAHandshake() throws Exception {
    var restricted = new PSSParameterSpec("SHA-384", "MGF1", MGF1ParameterSpec.SHA384, 20, 1);
    for (var issued : List.of(issueRsaPss(null), issueRsaPss(restricted))) {
      assertEquals(List.of(issued.certificate()), presented(issued.chainPem(), issued.keyPem()));
    }
  }

  @Test
  void anRsaPssKeyThatTlsCannotUseIsRefusedWithTheCause() throws Exception {
    var issued =
        issueRsaPss(new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA1, 20, 1));
    String said = refusal(issued.chainPem(), issued.keyPem(), CA.pem());
    assertTrue(said.contains("RSA-PSS key must allow"), said);
  }

  @Test
  void aFileThatIsCutOffAnywhereIsRefused() {
    List<String> whole = List.of(NODE.chainPem(), NODE.keyPem(), CA.pem());
    for (int file = 0; file < whole.size(); file++) {
      for (int length = 0; length < whole.get(file).strip().length(); length++) {
        List<String> cut = new ArrayList<>(whole);
        cut.set(file, whole.get(file).substring(0, length));
        String said = refusal(cut.get(0), cut.get(1), cut.get(2));
        assertTrue(said.startsWith(List.of("tls.crt", "tls.key", "ca.crt").get(file)), said);
      }
    }
  }

  @Test
  void aKeyOfAnotherCertificateIsRefused() {
    String rsa = PemFile.encode("PRIVATE KEY", TestCa.keys("RSA").getPrivate().getEncoded());
    for (String key : List.of(CA.issue().keyPem(), rsa)) {
      String said = refusal(NODE.chainPem(), key, CA.pem());
      assertTrue(said.endsWith("is not the key of any certificate in tls.crt"), said);
    }
  }

  @Test
  void aKeyThatClientsRefuseAsWeakIsRefused() throws Exception {
    var generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(1024);
    TestCa.Issued weak =
        CA.issue(TestCa.NAME, generator.generateKeyPair(), later, TestCa.bothUsages());
    assertTrue(refusal(weak.chainPem(), weak.keyPem(), CA.pem()).contains("from 2048 bits on"));
  }

  @Test
  void aKeyWithAPasswordIsRefusedWithTheWayOut() {
    String key = NODE.keyPem().replace("PRIVATE", "ENCRYPTED PRIVATE");
    assertTrue(refusal(NODE.chainPem(), key, CA.pem()).contains("openssl pkey"));
  }

  @Test
  void aCertificateOfAnotherCaIsRefusedThoughThatHasTheSameName() {
    String said = refusal(NODE.chainPem(), NODE.keyPem(), new TestCa("cluster").pem());
    assertTrue(said.contains("no trusted CA has signed"), said);
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop.test.svc", "*.test.svc", "x.demo-peers.test.svc", "demo-peers"})
  void aCertificateOfTheSameCaNeedsTheClustersName(String name) {
    TestCa.Issued other = CA.issue(name);
    String said = refusal(other.chainPem(), other.keyPem(), CA.pem());
    assertTrue(said.endsWith("[" + name + "], and a node's needs " + TestCa.NAME), said);
  }

  @Test
  void aCertificateForServersOnlyIsRefused() {
    var usages = List.of(KeyPurposeId.id_kp_serverAuth);
    TestCa.Issued server = CA.issue(TestCa.NAME, TestCa.keys("EC"), later, usages);
    assertTrue(refusal(server.chainPem(), server.keyPem(), CA.pem()).contains("client auth"));
  }

  private TestCa.Issued issueRsaPss(PSSParameterSpec restriction) throws Exception {
    var generator = KeyPairGenerator.getInstance("RSASSA-PSS");
    generator.initialize(new RSAKeyGenParameterSpec(2048, RSAKeyGenParameterSpec.F4, restriction));
    return CA.issue(TestCa.NAME, generator.generateKeyPair(), later, TestCa.bothUsages());
  }

  /** The chain that a peer receives from a node with these files. */
  private static List<X509Certificate> presented(String certificate, String key) throws Exception {
    NodeCertificates files = check(certificate, key, CA.pem());
    var tls = TlsContexts.of(files.identity(), new NodeTrust(files.cas(), TestCa.NAME));
    try (var pair = new ChannelPair(tls.dialPeer(), tls.acceptPeer(), Integer.MAX_VALUE)) {
      return pair.server.peerCertificates();
    }
  }

  static NodeCertificates check(String certificate, String key, String ca) throws TlsFileException {
    return NodeCertificates.of(
        new KeyFiles.Content(
            new PemFile(Path.of("tls.crt"), certificate),
            new PemFile(Path.of("tls.key"), key),
            new PemFile(Path.of("ca.crt"), ca)),
        TestCa.NAME);
  }

  private static String refusal(String certificate, String key, String ca) {
    String said =
        assertThrows(TlsFileException.class, () -> check(certificate, key, ca)).getMessage();
    key.lines()
        .skip(1)
        .filter(line -> line.length() > 40)
        .forEach(line -> assertFalse(said.contains(line)));
    return said;
  }
}
