package dev.kvorum.kvnode.cli.local;

import dev.kvorum.client.tls.PemFile;
import dev.kvorum.kvnode.cli.shell.CredentialVariables;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The CA and the nodes' certificate of {@code kv local --tls}, made by the Java runtime's keytool.
 * The CA's key is not kept, so that it can sign nothing else.
 */
record LocalCertificates(Path directory) {

  /** The name that tells nodes from others. */
  static final String NAME = "localhost";

  /** The longest that macOS accepts. */
  private static final String DAYS = "825";

  private static final Duration RENEW_BEFORE = Duration.ofDays(30);
  private static final String PASSWORD = "KV_KEYTOOL_PASSWORD";

  static LocalCertificates in(ClusterFolder folder) {
    return new LocalCertificates(folder.data().resolve("tls").toAbsolutePath().normalize());
  }

  Path ca() {
    return directory.resolve("ca.crt");
  }

  Path certificate() {
    return directory.resolve("tls.crt");
  }

  Path key() {
    return directory.resolve("tls.key");
  }

  /** The variables with which kv talks to the nodes, as an administrator. */
  Map<String, String> variables() {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put(CredentialVariables.CA, ca().toString());
    variables.put(CredentialVariables.CERT, certificate().toString());
    variables.put(CredentialVariables.KEY, key().toString());
    return variables;
  }

  /** Whether one is missing, or the certificate expires soon. */
  boolean areNeeded() throws IOException {
    return !List.of(ca(), certificate(), key()).stream().allMatch(Files::exists)
        || PemFile.read(certificate())
            .certificates()
            .getFirst()
            .getNotAfter()
            .toInstant()
            .isBefore(Instant.now().plus(RENEW_BEFORE));
  }

  /** The certificate is written last, so that a run that was interrupted is repeated. */
  void create() throws IOException {
    Files.createDirectories(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    Files.deleteIfExists(certificate());
    Path store = directory.resolve("keytool.p12");
    Files.deleteIfExists(store);
    String password = UUID.randomUUID().toString();
    try {
      generate(store, password, "CN=kv local CA", "-alias ca -ext bc:c -ext ku:c=keyCertSign");
      generate(
          store,
          password,
          "CN=kv local",
          "-alias node -signer ca -ext eku=serverAuth,clientAuth -ext san=dns:%s,ip:%s"
              .formatted(NAME, Ports.LOOPBACK));
      export(store, password.toCharArray());
    } catch (GeneralSecurityException e) {
      throw new IOException("the keystore that keytool made can't be read: " + e.getMessage(), e);
    } finally {
      Files.deleteIfExists(store);
    }
  }

  private static void generate(Path store, String password, String subject, String options)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-dname", subject));
    command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-validity", DAYS));
    command.addAll(List.of("-keystore", store.toString(), "-storepass:env", PASSWORD));
    command.addAll(List.of(options.split(" ", -1)));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put(PASSWORD, password);
    Process keytool = builder.start();
    keytool.getOutputStream().close();
    String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (keytool.waitFor() != 0) {
        throw new IOException("keytool has failed: " + said.strip());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while keytool ran");
    }
  }

  private void export(Path store, char[] password) throws IOException, GeneralSecurityException {
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(store)) {
      keys.load(in, password);
    }
    write(ca(), "CERTIFICATE", keys.getCertificate("ca").getEncoded());
    write(key(), "PRIVATE KEY", keys.getKey("node", password).getEncoded());
    write(certificate(), "CERTIFICATE", keys.getCertificate("node").getEncoded());
  }

  private static void write(Path file, String label, byte[] der) throws IOException {
    Files.writeString(file, PemFile.encode(label, der));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }
}
