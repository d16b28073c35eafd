package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.NodeTrust;
import dev.kvorum.client.tls.NodeTrustException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** Applies {@link NodeTrust}. Unlike a node, the operator also refuses what has expired. */
final class TrustCheck {

  private TrustCheck() {}

  /** Returns the CA that vouches for the chain's first certificate. */
  static X509Certificate verify(NodeTrust trust, List<X509Certificate> chain, Instant now)
      throws CertificateProblem {
    checkDates("the certificate", chain.getFirst(), now);
    X509Certificate ca;
    try {
      ca = trust.checkAt(chain, now);
    } catch (NodeTrustException e) {
      throw CertificateProblem.unusable(
          switch (e.rule()) {
            case TRUSTED_CA -> "no valid chain leads from the certificate to a CA of ca.crt";
            case CLUSTER_NAME -> "the certificate lacks the DNS name " + trust.name();
            case BOTH_USAGES -> "the certificate needs both usages, server auth and client auth";
          });
    } catch (CertificateException e) {
      throw CertificateProblem.unusable("the certificate is malformed: " + e.getMessage());
    }
    checkDates("the certificate's CA", ca, now);
    return ca;
  }

  private static void checkDates(String what, X509Certificate certificate, Instant now)
      throws CertificateProblem {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      throw CertificateProblem.unusable(what + " expired at " + until);
    }
    if (now.isBefore(from)) {
      throw CertificateProblem.unusable(what + " is not valid before " + from);
    }
  }
}
