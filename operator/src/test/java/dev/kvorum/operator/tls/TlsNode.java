package dev.kvorum.operator.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** An admin port on loopback that needs a client's certificate, and answers with a status. */
public final class TlsNode implements AutoCloseable {

  private final HttpsServer server;

  /**
   * @param presented the files of the certificate that it shows
   * @param trusted the CAs of its clients, as PEM
   */
  public TlsNode(Map<String, String> presented, String trusted) throws Exception {
    this(presented, trusting(trusted));
  }

  /** Like a real node, it names its CAs in the handshake, and accepts any certificate there. */
  public static TlsNode naming(Map<String, String> presented, String cas) throws Exception {
    var named = Pem.certificates("ca.crt", cas).toArray(X509Certificate[]::new);
    return new TlsNode(
        presented,
        new X509TrustManager() {
          @Override
          public X509Certificate[] getAcceptedIssuers() {
            return named;
          }

          @Override
          public void checkClientTrusted(X509Certificate[] chain, String type) {}

          @Override
          public void checkServerTrusted(X509Certificate[] chain, String type) {}
        });
  }

  private static TrustManager trusting(String trusted) throws Exception {
    KeyStore cas = KeyStore.getInstance("PKCS12");
    cas.load(null, null);
    for (var ca : Pem.certificates("ca.crt", trusted)) {
      cas.setCertificateEntry(TrustBundle.fingerprint(ca), ca);
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(cas);
    return trust.getTrustManagers()[0];
  }

  private TlsNode(Map<String, String> presented, TrustManager trust) throws Exception {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(
        new KeyManager[] {CertifiedKey.of(presented).keyManager()},
        new TrustManager[] {trust},
        null);
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(context) {
          @Override
          public void configure(HttpsParameters connection) {
            var parameters = context.getDefaultSSLParameters();
            parameters.setNeedClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"nodeId\":\"7\"}".getBytes(UTF_8));
          }
        });
    server.start();
  }

  public String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
