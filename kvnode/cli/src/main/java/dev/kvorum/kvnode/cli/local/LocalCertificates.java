package dev.kvorum.kvnode.cli.local;

import dev.kvorum.client.call.CredentialFiles;
import dev.kvorum.client.tls.Keytool;
import dev.kvorum.client.tls.PemFile;
import dev.kvorum.kvnode.cli.shell.FileSync;
import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The CA and the nodes' certificate of {@code kv local --tls}, made by the Java runtime's keytool.
 * The CA's key is not kept, so that it can sign nothing else.
 */
record LocalCertificates(Path directory) {

  /** The name that tells nodes from others. */
  static final String NAME = "localhost";

  /** The longest that macOS accepts. */
  private static final int DAYS = 825;

  private static final Duration RENEW_BEFORE = Duration.ofDays(30);
  private static final List<String> CA_EXTENSIONS = List.of("bc:c", "ku:c=keyCertSign");
  private static final List<String> NODE_EXTENSIONS =
      List.of("eku=serverAuth,clientAuth", "san=dns:%s,ip:%s".formatted(NAME, Ports.LOOPBACK));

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
    variables.put(CredentialFiles.CA, ca().toString());
    variables.put(CredentialFiles.CERT, certificate().toString());
    variables.put(CredentialFiles.KEY, key().toString());
    return variables;
  }

  /** Whether one is missing or empty, or the certificate expires soon. */
  boolean areNeeded() throws IOException {
    return List.of(ca(), certificate(), key()).stream()
            .anyMatch(file -> file.toFile().length() == 0)
        || PemFile.read(certificate())
            .certificates()
            .getFirst()
            .getNotAfter()
            .toInstant()
            .isBefore(Instant.now().plus(RENEW_BEFORE));
  }

  /** The certificate is written last, so that a run that was interrupted is repeated. */
  void create() throws IOException {
    Directories.makeAll(directory);
    Files.deleteIfExists(certificate());
    FileSync.name(certificate());
    Keytool keytool = new Keytool(directory);
    Keytool.Validity validity = new Keytool.Validity(Instant.now(), DAYS);
    Keytool.Issued ca;
    Keytool.Issued node;
    try {
      ca = keytool.selfSigned(new Keytool.Request("CN=kv local CA", CA_EXTENSIONS, validity));
      node = keytool.signedBy(ca, new Keytool.Request("CN=kv local", NODE_EXTENSIONS, validity));
    } catch (IOException e) {
      throw new IOException("keytool has failed: " + e.getMessage(), e);
    }
    write(ca(), PemFile.encode(ca.certificate()));
    write(key(), PemFile.encode(node.key()));
    write(certificate(), PemFile.encode(node.certificate()));
  }

  private static void write(Path file, String pem) throws IOException {
    FileSync.replace(
        file,
        pem,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }
}
