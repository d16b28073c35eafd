package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.CertificatePath;
import dev.kvorum.client.tls.NodeTrust;
import dev.kvorum.client.tls.NodeTrustException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** Applies {@link NodeTrust}. Unlike a node, the operator also refuses what has expired. */
final class TrustCheck {

  private static final String NO_CHAIN =
      "no valid chain leads from the certificate to a CA of ca.crt";

  private TrustCheck() {}

  /** Returns the CA that vouches for the chain's first certificate. */
  static X509Certificate verify(NodeTrust trust, List<X509Certificate> chain, Instant now)
      throws CertificateProblem {
    checkDates("the certificate", chain.getFirst(), now);
    X509Certificate ca;
    try {
      ca = trust.checkAt(chain, now);
    } catch (NodeTrustException e) {
      if (e.rule() == NodeTrustException.Rule.TRUSTED_CA) {
        for (X509Certificate each : path(trust, chain).certificates()) {
          checkDates("the CA " + each.getSubjectX500Principal(), each, now);
        }
      }
      throw CertificateProblem.unusable(
          switch (e.rule()) {
            case TRUSTED_CA -> NO_CHAIN;
            case CLUSTER_NAME -> "the certificate lacks the DNS name " + trust.name();
            case BOTH_USAGES -> "the certificate needs both usages, server auth and client auth";
          });
    } catch (CertificateException e) {
      throw CertificateProblem.unusable("the certificate is malformed: " + e.getMessage());
    }
    checkDates("the certificate's CA", ca, now);
    return ca;
  }

  /** Finds the path whatever the date is. */
  static CertificatePath path(NodeTrust trust, List<X509Certificate> chain)
      throws CertificateProblem {
    try {
      return trust.longestPath(chain);
    } catch (CertificateException e) {
      throw CertificateProblem.unusable(NO_CHAIN);
    }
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
