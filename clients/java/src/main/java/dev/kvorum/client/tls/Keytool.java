package dev.kvorum.client.tls;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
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

/**
 * Issues certificates by the runtime's {@code keytool}, as the JDK has no API for it. Keys reach
 * the disk only encrypted, with a random password that goes through the environment.
 */
public final class Keytool {

  private static final Path PROGRAM = Path.of(System.getProperty("java.home"), "bin", "keytool");

  /** The process may share the memory limit of a small container. */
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
  public record Validity(Instant from, int days) {}

  /**
   * A certificate to issue, for a new key on P-256.
   *
   * @param extensions each as keytool's {@code -ext} takes it
   */
  public record Request(String subject, List<String> extensions, Validity validity) {}

  /** A certificate and its key. */
  public record Issued(X509Certificate certificate, PrivateKey key) {

    /** Leaves the key out. */
    @Override
    public String toString() {
      return certificate.getSubjectX500Principal().toString();
    }
  }

  private final Path scratch;

  /**
   * @param scratch an existing directory, in which each run has a temporary folder
   */
  public Keytool(Path scratch) {
    this.scratch = scratch;
  }

  public Issued selfSigned(Request request) throws IOException {
    return issue(request, Optional.empty());
  }

  public Issued signedBy(Issued ca, Request request) throws IOException {
    return issue(request, Optional.of(ca));
  }

  /** One process runs at a time, whatever the number of callers. */
  private synchronized Issued issue(Request request, Optional<Issued> signer) throws IOException {
    Path folder = Files.createTempDirectory(scratch, "keytool"); // only for this user
    Path store = folder.resolve("store.p12");
    Path output = folder.resolve("output");
    try {
      return generate(arguments(request), signer, store, output);
    } catch (GeneralSecurityException e) {
      throw new IOException("its key store can't be used: " + e.getMessage(), e);
    } finally {
      Files.deleteIfExists(store);
      Files.deleteIfExists(output);
      Files.delete(folder);
    }
  }

  private static List<String> arguments(Request request) {
    Validity validity = request.validity();
    List<String> arguments = new ArrayList<>(List.of("-genkeypair", "-alias", ISSUED));
    arguments.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1"));
    arguments.addAll(List.of("-dname", request.subject()));
    arguments.addAll(List.of("-startdate", START.format(validity.from()), "-J-Duser.timezone=UTC"));
    arguments.addAll(List.of("-validity", String.valueOf(validity.days())));
    request.extensions().forEach(extension -> arguments.addAll(List.of("-ext", extension)));
    return arguments;
  }

  private static Issued generate(
      List<String> arguments, Optional<Issued> signer, Path store, Path output)
      throws IOException, GeneralSecurityException {
    String password = randomPassword();
    List<String> command = new ArrayList<>(List.of(PROGRAM.toString()));
    command.addAll(SMALL_JVM);
    command.addAll(arguments);
    if (signer.isPresent()) {
      writeSigner(signer.get(), store, password.toCharArray());
      command.addAll(List.of("-signer", SIGNER));
    }
    command.addAll(List.of("-keystore", store.toString(), "-storepass:env", PASSWORD));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    builder.environment().put(PASSWORD, password);
    await(builder.start(), output);
    KeyStore keys = KeyStore.getInstance(store.toFile(), password.toCharArray());
    return new Issued(
        (X509Certificate) keys.getCertificate(ISSUED),
        (PrivateKey) keys.getKey(ISSUED, password.toCharArray()));
  }

  private static void writeSigner(Issued signer, Path store, char[] password)
      throws IOException, GeneralSecurityException {
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    keys.setKeyEntry(SIGNER, signer.key(), password, new Certificate[] {signer.certificate()});
    try (OutputStream out = Files.newOutputStream(store)) {
      keys.store(out, password);
    }
  }

  private static void await(Process process, Path output) throws IOException {
    try {
      process.getOutputStream().close(); // a question gets no answer
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IOException("it has not ended within " + TIMEOUT);
      }
      if (process.exitValue() != 0) {
        String said = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
        throw new IOException("exit code %d: %s".formatted(process.exitValue(), said.strip()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } finally {
      process.destroyForcibly();
    }
  }

  private static String randomPassword() {
    byte[] random = new byte[32];
    RANDOM.nextBytes(random);
    return HexFormat.of().formatHex(random);
  }
}
