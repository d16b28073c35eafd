package dev.kvorum.chaos.admin;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/**
 * The credentials for a closed cluster, from the same variables as {@code kv}. The files are read
 * for each use, as a run may last longer than a token or a CA.
 *
 * @param ca empty for the CAs of the Java runtime
 * @param tlsName that the nodes' certificate must have; empty for the host that is dialed
 */
public record ClusterCredentials(
    Optional<Path> tokenFile, Optional<Path> ca, Optional<String> tlsName) {

  public static final ClusterCredentials NONE =
      new ClusterCredentials(Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * @throws IllegalArgumentException if a file can't be used
   */
  public static ClusterCredentials of(Map<String, String> environment) {
    var credentials =
        new ClusterCredentials(
            value(environment, "KVORUM_TOKEN_FILE").map(Path::of),
            value(environment, "KVORUM_CA").map(Path::of),
            value(environment, "KVORUM_TLS_NAME"));
    try {
      credentials.headers();
      credentials.sslContext();
    } catch (IOException e) {
      throw new IllegalArgumentException("KVORUM_TOKEN_FILE or KVORUM_CA can't be used: " + e, e);
    }
    return credentials;
  }

  /** With this name, unless one was given. */
  public ClusterCredentials orName(String name) {
    return new ClusterCredentials(tokenFile, ca, tlsName.or(() -> Optional.of(name)));
  }

  /** The headers of each request. */
  public Map<String, String> headers() throws IOException {
    if (tokenFile.isEmpty()) {
      return Map.of();
    }
    String token = Files.readString(tokenFile.get()).strip();
    if (!token.matches("kvt_\\w+")) {
      throw new IOException(tokenFile.get() + " has no token");
    }
    return Map.of("Authorization", "Bearer " + token);
  }

  public SSLContext sslContext() throws IOException {
    try {
      if (ca.isEmpty()) {
        return SSLContext.getDefault();
      }
      var trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store(ca.get()));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("the CAs can't be read: " + e.getMessage(), e);
    }
  }

  /** The JDK checks a certificate for the server name that is sent, before the host. */
  public SSLParameters checkingName(SSLParameters parameters) {
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    tlsName.ifPresent(name -> parameters.setServerNames(List.of(new SNIHostName(name))));
    return parameters;
  }

  private static KeyStore store(Path file) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(file)) {
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("ca" + store.size(), each);
      }
    }
    if (store.size() == 0) {
      throw new IOException(file + " has no certificate");
    }
    return store;
  }

  private static Optional<String> value(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank());
  }
}
