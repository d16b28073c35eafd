package dev.kvorum.client.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** The TLS of a client of nodes or of an ingress. It checks servers as a browser does. */
public final class ClientTls {

  /** A client's certificate and its key. */
  public record KeyPairFiles(Path certificate, Path key) {}

  private final SSLContext context;
  private final Optional<String> serverName;

  /**
   * @param ca empty for the CAs of the Java runtime
   * @param serverName that a server's certificate must have; empty for the host that is dialed
   */
  public ClientTls(Optional<PemFile> ca, Optional<KeyPairFiles> own, Optional<String> serverName)
      throws IOException {
    this.serverName = serverName;
    try {
      var trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(ca.isPresent() ? store(ca.get().certificates()) : null);
      context = SSLContext.getInstance("TLS");
      context.init(
          own.isPresent() ? new KeyManager[] {identity(own.get())} : new KeyManager[0],
          trust.getTrustManagers(),
          null);
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS can't be set up: " + e.getMessage(), e);
    }
  }

  /** Does the handshake on a connected socket, which the result closes with itself. */
  public Socket connect(Socket socket, String host) throws IOException {
    var secure =
        (SSLSocket)
            context.getSocketFactory().createSocket(socket, name(host), socket.getPort(), true);
    secure.setSSLParameters(checkingName(secure.getSSLParameters()));
    secure.startHandshake();
    return secure;
  }

  /** For a {@code TlsChannel}. */
  public SSLEngine engine(String host, int port) {
    SSLEngine engine = context.createSSLEngine(name(host), port);
    engine.setUseClientMode(true);
    engine.setSSLParameters(checkingName(engine.getSSLParameters()));
    return engine;
  }

  private String name(String host) {
    return serverName.orElse(host);
  }

  private static SSLParameters checkingName(SSLParameters parameters) {
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    return parameters;
  }

  private static TlsIdentity identity(KeyPairFiles files) throws TlsFileException {
    return TlsIdentity.of(PemFile.read(files.certificate()), PemFile.read(files.key()));
  }

  private static KeyStore store(List<X509Certificate> cas)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (X509Certificate ca : cas) {
      store.setCertificateEntry("ca" + store.size(), ca);
    }
    return store;
  }
}
