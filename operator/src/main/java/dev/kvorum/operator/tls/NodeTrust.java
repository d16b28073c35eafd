package dev.kvorum.operator.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateParsingException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Judges a certificate as nodes do: by its CA and by the cluster's name, never by an address.
 *
 * @param name the DNS name that the certificate must have
 */
record NodeTrust(List<X509Certificate> cas, String name) {

  private static final Integer DNS_NAME = 2;

  /** The extended key usages serverAuth and clientAuth: a node is both. */
  private static final List<String> USAGES = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

  NodeTrust {
    cas = List.copyOf(cas);
  }

  /** Returns the CA that vouches for the chain's first certificate. */
  X509Certificate verify(List<X509Certificate> chain, Instant now) throws CertificateProblem {
    X509Certificate certificate = chain.getFirst();
    checkDates("the certificate", certificate, now);
    try {
      if (!hasName(certificate)) {
        throw CertificateProblem.unusable("the certificate lacks the DNS name " + name);
      }
      List<String> usages = certificate.getExtendedKeyUsage();
      if (usages != null && !usages.containsAll(USAGES)) {
        throw CertificateProblem.unusable(
            "the certificate needs both usages, server auth and client auth");
      }
    } catch (CertificateParsingException e) {
      throw CertificateProblem.unusable("the certificate is malformed: " + e.getMessage());
    }
    X509Certificate ca = issuer(chain, now);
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

  private boolean hasName(X509Certificate certificate) throws CertificateParsingException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return names != null
        && names.stream()
            .anyMatch(
                each ->
                    DNS_NAME.equals(each.get(0))
                        && name.equalsIgnoreCase(String.valueOf(each.get(1))));
  }

  @SuppressWarnings("JavaUtilDate") // PKIXParameters takes nothing else
  private X509Certificate issuer(List<X509Certificate> chain, Instant now)
      throws CertificateProblem {
    X509CertSelector target = new X509CertSelector();
    target.setCertificate(chain.getFirst());
    try {
      var parameters =
          new PKIXBuilderParameters(
              cas.stream().map(ca -> new TrustAnchor(ca, null)).collect(Collectors.toSet()),
              target);
      parameters.setRevocationEnabled(false);
      parameters.setDate(Date.from(now));
      parameters.addCertStore(
          CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
      var path = (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(parameters);
      return path.getTrustAnchor().getTrustedCert();
    } catch (GeneralSecurityException _) {
      throw CertificateProblem.unusable(
          "no valid chain leads from the certificate to a CA of ca.crt");
    }
  }
}
