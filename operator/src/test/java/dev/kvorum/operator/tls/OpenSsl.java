package dev.kvorum.operator.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.opentest4j.TestAbortedException;

/** A CA that isn't the operator's. Tests that use it are skipped without {@code openssl}. */
public final class OpenSsl {

  /** The keys that cert-manager can write, and RSA-PSS. */
  public enum KeyFormat {
    RSA_PKCS1("RSA -pkeyopt rsa_keygen_bits:2048", " -traditional", "RSA PRIVATE KEY"),
    RSA_PKCS8("RSA -pkeyopt rsa_keygen_bits:2048", "", "PRIVATE KEY"),
    RSA_PSS_PKCS1("RSA-PSS", " -traditional", "RSA-PSS PRIVATE KEY"),
    P256_SEC1("EC -pkeyopt ec_paramgen_curve:P-256", " -traditional", "EC PRIVATE KEY"),
    P521_SEC1("EC -pkeyopt ec_paramgen_curve:P-521", " -traditional", "EC PRIVATE KEY"),
    P256_PKCS8("EC -pkeyopt ec_paramgen_curve:P-256", "", "PRIVATE KEY"),
    ED25519("ED25519", "", "PRIVATE KEY");

    private final String algorithm;
    private final String option;
    private final String label;

    KeyFormat(String algorithm, String option, String label) {
      this.algorithm = algorithm;
      this.option = option;
      this.label = label;
    }
  }

  private final Path folder;

  /** Makes a CA. All have the same name, as the CAs of one issuer of cert-manager do. */
  public OpenSsl(Path scratch) throws IOException {
    this.folder = Files.createTempDirectory(scratch, "ca");
    run(
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=issuer -days 365"
            + " -keyout ca.key -out ca.crt");
  }

  /**
   * The files of a certificate for servers and clients of this name. Like cert-manager's it has no
   * subject.
   */
  public Map<String, String> issue(String name, KeyFormat format, int days) throws IOException {
    return issue(name, format, days, "serverAuth,clientAuth");
  }

  Map<String, String> issue(String name, KeyFormat format, int days, String usages)
      throws IOException {
    run("genpkey -out made.key -algorithm " + format.algorithm);
    String command = format == KeyFormat.RSA_PSS_PKCS1 ? "rsa" : "pkey";
    run(command + " -in made.key -out tls.key" + format.option);
    Map<String, String> files = certify(name, days, usages);
    assertEquals(
        "-----BEGIN " + format.label + "-----", files.get("tls.key").lines().findFirst().get());
    return files;
  }

  /**
   * @param algorithm with its options, as {@code openssl genpkey} takes it
   */
  public Map<String, String> issueWithKey(String name, String algorithm) throws IOException {
    run("genpkey -out made.key -algorithm " + algorithm);
    run("pkey -in made.key -out tls.key");
    return certify(name, 30, "serverAuth,clientAuth");
  }

  private Map<String, String> certify(String name, int days, String usages) throws IOException {
    run(
        ("req -x509 -key made.key -CA ca.crt -CAkey ca.key -subj / -days %d -out tls.crt"
                + " -addext basicConstraints=CA:false -addext subjectAltName=critical,DNS:%s"
                + " -addext extendedKeyUsage=%s")
            .formatted(days, name, usages));
    Map<String, String> files = new TreeMap<>();
    for (String file : new String[] {"tls.crt", "tls.key", "ca.crt"}) {
      files.put(file, Files.readString(folder.resolve(file)));
    }
    return files;
  }

  /** The files of a certificate for 30 days, whose issuer is an intermediate CA. */
  Map<String, String> issueByIntermediate(String name, int caDays) throws IOException {
    String root = Files.readString(folder.resolve("ca.crt"));
    var intermediate = new OpenSsl(folder);
    intermediate.run(
        "req -x509 -key ca.key -CA ../ca.crt -CAkey ../ca.key -subj /CN=intermediate -out ca.crt -days "
            + caDays);
    Map<String, String> files = intermediate.issue(name, KeyFormat.P256_SEC1, 30);
    files.put("tls.crt", files.get("tls.crt") + files.get("ca.crt"));
    files.put("ca.crt", root);
    return files;
  }

  public static Map<String, String> withRootFirst(Map<String, String> files) {
    Map<String, String> changed = new TreeMap<>(files);
    changed.put("tls.crt", files.get("ca.crt") + files.get("tls.crt"));
    return changed;
  }

  public static Secret secret(String namespace, String name, Map<String, String> files) {
    Map<String, String> data = new TreeMap<>();
    files.forEach(
        (file, text) ->
            data.put(
                file, Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));
    return new SecretBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace(namespace)
        .endMetadata()
        .withType("kubernetes.io/tls")
        .withData(data)
        .build();
  }

  private void run(String words) {
    Process process;
    try {
      process =
          new ProcessBuilder(("openssl " + words).split(" "))
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      throw new TestAbortedException("openssl is not on the PATH", e);
    }
    try {
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, process.onExit().join().exitValue(), said);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
