package dev.kvorum.operator.tls;

import dev.kvorum.operator.plan.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Issues certificates by the runtime's {@code keytool}, as the JDK has no API for it. Keys reach
 * the disk only encrypted, with a random password that goes through the environment.
 */
final class Keytool {

  private static final Path PROGRAM = Path.of(System.getProperty("java.home"), "bin", "keytool");

  /** The process shares the memory limit of the operator's container. */
  private static final List<String> SMALL_JVM =
      List.of("-J-Xmx16m", "-J-XX:+UseSerialGC", "-J-XX:TieredStopAtLevel=1", "-J-XX:-UsePerfData");

  private static final String PASSWORD = "KEYTOOL_PASSWORD";
  private static final String ISSUED = "issued";
  private static final String SIGNER = "signer";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final SecureRandom RANDOM = new SecureRandom();

  private static final DateTimeFormatter START =
      DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss").withZone(ZoneOffset.UTC);

  /** The time in which a certificate is valid. */
  record Validity(Instant from, int days) {}

  /** Makes a CA. Its name has a random part, so that it differs from the one that it replaces. */
  CertifiedKey ca(String cluster, Validity validity) throws CertificateProblem {
    return issue(
        "CN=Kvorum CA %s, O=%s".formatted(randomHex(4), cluster),
        List.of("BasicConstraints:critical=ca:true,pathlen:0", "KeyUsage:critical=keyCertSign"),
        validity,
        Optional.empty());
  }

  /** Makes a certificate for servers and clients of these DNS names, and for loopback. */
  CertifiedKey node(CertifiedKey ca, List<String> names, Validity validity)
      throws CertificateProblem {
    return issue(
        "CN=Kvorum node",
        List.of(
            "KeyUsage:critical=digitalSignature",
            "ExtendedKeyUsage=serverAuth,clientAuth",
            names.stream()
                .map(name -> "dns:" + name)
                .collect(Collectors.joining(",", "SubjectAlternativeName=", ",ip:127.0.0.1"))),
        validity,
        Optional.of(ca));
  }

  /** One process runs at a time, whatever the number of clusters. */
  private synchronized CertifiedKey issue(
      String subject, List<String> extensions, Validity validity, Optional<CertifiedKey> signer)
      throws CertificateProblem {
    List<String> arguments = new ArrayList<>(List.of("-genkeypair", "-alias", ISSUED));
    arguments.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-dname", subject));
    arguments.addAll(List.of("-startdate", START.format(validity.from()), "-J-Duser.timezone=UTC"));
    arguments.addAll(List.of("-validity", String.valueOf(validity.days())));
    extensions.forEach(extension -> arguments.addAll(List.of("-ext", extension)));
    signer.ifPresent(_ -> arguments.addAll(List.of("-signer", SIGNER)));
    try {
      Path folder = Files.createTempDirectory("keytool"); // only for this user
      Path store = folder.resolve("store.p12");
      Path output = folder.resolve("output");
      try {
        return generate(arguments, signer, store, output);
      } finally {
        Files.deleteIfExists(store);
        Files.deleteIfExists(output);
        Files.delete(folder);
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new CertificateProblem(
          Reason.CERTIFICATE_NOT_ISSUED, "keytool has issued no certificate: " + e);
    }
  }

  private static CertifiedKey generate(
      List<String> arguments, Optional<CertifiedKey> signer, Path store, Path output)
      throws IOException, GeneralSecurityException {
    String password = randomHex(32);
    if (signer.isPresent()) {
      try (OutputStream out = Files.newOutputStream(store)) {
        signer.get().keyStore(SIGNER, password.toCharArray()).store(out, password.toCharArray());
      }
    }
    List<String> command = new ArrayList<>(List.of(PROGRAM.toString()));
    command.addAll(SMALL_JVM);
    command.addAll(arguments);
    command.addAll(List.of("-keystore", store.toString(), "-storepass:env", PASSWORD));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    builder.environment().put(PASSWORD, password);
    await(builder.start(), output);
    KeyStore keys = KeyStore.getInstance(store.toFile(), password.toCharArray());
    return new CertifiedKey(
        List.of((X509Certificate) keys.getCertificate(ISSUED)),
        (PrivateKey) keys.getKey(ISSUED, password.toCharArray()));
  }

  private static void await(Process process, Path output) throws IOException {
    try {
      process.getOutputStream().close(); // a question gets no answer
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IOException("it has not ended within " + TIMEOUT);
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            "exit code %d: %s".formatted(process.exitValue(), Files.readString(output).strip()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      process.destroyForcibly();
    }
  }

  private static String randomHex(int bytes) {
    byte[] random = new byte[bytes];
    RANDOM.nextBytes(random);
    return HexFormat.of().formatHex(random);
  }
}
