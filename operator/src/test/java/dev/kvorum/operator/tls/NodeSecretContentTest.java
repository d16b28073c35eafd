package dev.kvorum.operator.tls;

import static dev.kvorum.operator.Samples.TLS_NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.tls.OpenSsl.KeyFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeSecretContentTest {

  @TempDir Path scratch;
  private OpenSsl ca;
  private Map<String, String> good;

  @BeforeEach
  void issue() throws IOException {
    ca = new OpenSsl(scratch);
    good = ca.issue(TLS_NAME, KeyFormat.P256_SEC1, 30);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"RSA_PKCS8", "RSA_PSS_PKCS1"})
  void keysOfCertManagerAreRead(KeyFormat format) throws Exception {
    assertIsRead(format);
  }

  /** OpenSSL can take seconds to generate an RSA key. */
  @ParameterizedTest
  @EnumSource(names = {"RSA_PKCS8", "RSA_PSS_PKCS1"})
  @Tag("slow")
  void rarerFormatsOfRsaKeysAreRead(KeyFormat format) throws Exception {
    assertIsRead(format);
  }

  private void assertIsRead(KeyFormat format) throws Exception {
    var read = NodeSecretContent.of(ca.issue(TLS_NAME, format, 30), TLS_NAME, Instant.now());
    assertEquals(29, Duration.between(Instant.now(), read.expiry().certificate()).toDays());
    assertEquals(364, Duration.between(Instant.now(), read.expiry().ca()).toDays());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RSA -pkeyopt rsa_keygen_bits:1024",
        "EC -pkeyopt ec_paramgen_curve:P-224",
        "EC -pkeyopt ec_paramgen_curve:secp256k1",
        "EC -pkeyopt ec_paramgen_curve:brainpoolP384r1"
      })
  void keysThatNodesRefuseAreRefused(String algorithm) throws IOException {
    refused("tls.crt has a key that nodes refuse", ca.issueWithKey(TLS_NAME, algorithm));
  }

  @Test
  void duplicatesAndUnrelatedCertificatesAreLeftOutOfTheChain() throws Exception {
    String unrelated = ca.issue("other", KeyFormat.ED25519, 30).get("tls.crt");
    String all = unrelated + good.get("ca.crt").repeat(2) + good.get("tls.crt").repeat(2);
    var identity = NodeSecretContent.of(with("tls.crt", all), TLS_NAME, Instant.now()).identity();
    assertEquals(good.get("tls.crt") + good.get("ca.crt"), identity.files().get("tls.crt"));
  }

  @Test
  void eachDefectIsNamed() throws IOException {
    Map<String, String> other = new OpenSsl(scratch).issue(TLS_NAME, KeyFormat.P256_SEC1, 30);
    refused("tls.key is not the key of tls.crt", with("tls.key", other.get("tls.key")));
    refused("no valid chain", with("ca.crt", other.get("ca.crt")));
    refused("ca.crt is missing or empty", with("ca.crt", ""));
    refused("tls.crt is no complete", with("tls.crt", good.get("tls.crt").substring(0, 200)));
    refused("tls.key is no complete", with("tls.key", good.get("tls.key").substring(0, 100)));
    refused(
        "tls.key is no EC key",
        with("tls.key", ca.issue(TLS_NAME, KeyFormat.RSA_PKCS1, 30).get("tls.key")));
    refused("lacks the DNS name " + TLS_NAME, ca.issue("*.shop.svc", KeyFormat.P256_SEC1, 30));
    refused("needs both usages", ca.issue(TLS_NAME, KeyFormat.P256_SEC1, 30, "serverAuth"));
  }

  @Test
  void certificateAndCaCountOnlyInTheirTime() throws IOException {
    Instant now = Instant.now();
    assertTrue(problem(good, now.plus(Duration.ofDays(31))).contains("certificate expired at"));
    assertTrue(problem(good, now.minus(Duration.ofDays(1))).contains("not valid before"));
    Map<String, String> outlivesCa = ca.issue(TLS_NAME, KeyFormat.P256_SEC1, 500);
    assertTrue(problem(outlivesCa, now.plus(Duration.ofDays(400))).contains("CA expired at"));
  }

  @Test
  void anIntermediateCaEndsTheCertificate() throws Exception {
    Map<String, String> files = ca.issueByIntermediate(TLS_NAME, 5);
    Instant now = Instant.now();
    CertificateState.Expiry expiry = NodeSecretContent.of(files, TLS_NAME, now).expiry();
    assertEquals(4, Duration.between(now, expiry.ca()).toDays());
    assertEquals(expiry.ca(), expiry.certificate());
    String problem = problem(files, now.plus(Duration.ofDays(6)));
    assertTrue(problem.contains("CN=intermediate expired at " + expiry.ca()), problem);
  }

  @Test
  void keyLeavesNoTraceInProblemsOrText() throws Exception {
    String line = good.get("tls.key").lines().skip(1).findFirst().orElseThrow();
    for (String file : new String[] {"tls.crt", "ca.crt"}) {
      assertFalse(problem(with(file, good.get("tls.key")), Instant.now()).contains(line));
    }
    assertEquals(
        "the key of certificate "
            + CertifiedKey.of(good).certificate().getSerialNumber().toString(16),
        CertifiedKey.of(good).toString());
    assertEquals(
        "the files of kv-tls", StoredFiles.of(OpenSsl.secret("shop", "kv-tls", good)).toString());
  }

  private Map<String, String> with(String file, String text) {
    Map<String, String> files = new TreeMap<>(good);
    files.put(file, text);
    return files;
  }

  private static void refused(String words, Map<String, String> files) {
    String problem = problem(files, Instant.now());
    assertTrue(problem.contains(words), problem);
  }

  private static String problem(Map<String, String> files, Instant now) {
    var problem =
        assertThrows(CertificateProblem.class, () -> NodeSecretContent.of(files, TLS_NAME, now));
    assertNull(problem.getCause(), "a parser's exception may quote its input");
    return problem.getMessage();
  }
}
