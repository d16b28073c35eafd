package dev.kvorum.client.http;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Says why a TLS handshake has failed, and which variable helps. */
final class TlsFailure {

  private TlsFailure() {}

  static String reason(SSLException failure) {
    if (isCausedBy(failure, CertificateExpiredException.class)) {
      return "its certificate has expired";
    }
    if (isCausedBy(failure, CertificateNotYetValidException.class)) {
      return "its certificate is not valid yet";
    }
    if (isCausedBy(failure, CertPathBuilderException.class)
        || isCausedBy(failure, CertPathValidatorException.class)) {
      return "no trusted CA has signed its certificate: KVORUM_CA names the file of the cluster's, or KVORUM_CA_PEM holds it";
    }
    if (isCausedBy(failure, CertificateException.class)) {
      return "its certificate has other names: use the nodes' tls-name as the host, or as KVORUM_TLS_NAME";
    }
    return "TLS has failed (%s): is this a port with TLS?".formatted(failure.getMessage());
  }

  private static boolean isCausedBy(Throwable failure, Class<? extends Throwable> kind) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(kind::isInstance);
  }
}
