package dev.kvorum.kvnode.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Applies one check to the other side's certificate during a handshake, in both directions. */
final class HandshakeTrust extends X509ExtendedTrustManager {

  @FunctionalInterface
  interface Check {
    void of(List<X509Certificate> chain) throws CertificateException;
  }

  private final List<X509Certificate> cas;
  private final Check check;

  /**
   * @param cas are named to clients, so that browsers offer no other certificate
   */
  HandshakeTrust(List<X509Certificate> cas, Check check) {
    this.cas = cas;
    this.check = check;
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return cas.toArray(X509Certificate[]::new);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check.of(List.of(chain));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check.of(List.of(chain));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check.of(List.of(chain));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check.of(List.of(chain));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check.of(List.of(chain));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check.of(List.of(chain));
  }
}
