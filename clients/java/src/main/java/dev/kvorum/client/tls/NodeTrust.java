package dev.kvorum.client.tls;

import dev.kvorum.client.tls.NodeTrustException.Rule;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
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
import java.util.stream.Stream;

/**
 * Decides whether a certificate is that of a node: a trusted CA has signed it, and it has the
 * cluster's name (safety rule S5). Addresses don't count, and neither do wildcards.
 */
public record NodeTrust(List<X509Certificate> cas, String name) {

  private static final int DNS_NAME = 2;
  private static final List<String> SERVER_AND_CLIENT =
      List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

  /**
   * Checks a peer's certificate, which may have expired (safety rule S3). Returns its CA.
   *
   * @param chain the certificate, then those of intermediate CAs
   */
  public X509Certificate check(List<X509Certificate> chain) throws CertificateException {
    return checkAt(chain, commonTime(chain));
  }

  /**
   * The path that lasts longest, whatever the date. A chain may offer several, for example with an
   * intermediate CA and its renewal, and may have expired certificates that no path needs.
   */
  public CertificatePath longestPath(List<X509Certificate> chain) throws CertificateException {
    CertificatePath longest = pathAt(chain, commonTime(chain));
    for (X509Certificate certificate : chain) {
      Instant end = certificate.getNotAfter().toInstant();
      if (end.isAfter(longest.end()) && hasPathAt(chain, end)) {
        CertificatePath other = pathAt(chain, end);
        longest = other.end().isAfter(longest.end()) ? other : longest;
      }
    }
    return longest;
  }

  /** Whether certificates that are valid at that time lead to a trusted CA. */
  public boolean hasPathAt(List<X509Certificate> chain, Instant time) {
    try {
      pathAt(chain, time);
      return true;
    } catch (CertificateException noPath) {
      return false;
    }
  }

  /** Checks the certificate of a client, which has to be valid now. */
  public void checkValid(List<X509Certificate> chain, Instant now) throws CertificateException {
    check(chain);
    if (!isValidAt(chain.get(0), now)) {
      throw new CertificateException("the certificate " + whyInvalid(chain.get(0), now));
    }
    checkAt(chain, now);
  }

  public static boolean isValidAt(X509Certificate certificate, Instant time) {
    return !time.isBefore(certificate.getNotBefore().toInstant())
        && !time.isAfter(certificate.getNotAfter().toInstant());
  }

  public static String whyInvalid(X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    return now.isAfter(end)
        ? "has expired at " + end
        : "is not valid before " + certificate.getNotBefore().toInstant();
  }

  /** Checks a chain as of the given time. Returns its CA, whose own dates are not checked. */
  public X509Certificate checkAt(List<X509Certificate> chain, Instant time)
      throws CertificateException {
    if (!isValidAt(chain.get(0), time)) {
      throw new CertificateException("the certificate ends before it begins");
    }
    X509Certificate ca = pathAt(chain, time).trustedCa();
    List<String> names = names(chain.get(0));
    if (names.stream().noneMatch(name::equalsIgnoreCase)) {
      throw new NodeTrustException(
          Rule.CLUSTER_NAME,
          "the certificate has the DNS names %s, and a node's needs %s".formatted(names, name));
    }
    List<String> usages = chain.get(0).getExtendedKeyUsage();
    if (usages != null && !usages.containsAll(SERVER_AND_CLIENT)) {
      throw new NodeTrustException(
          Rule.BOTH_USAGES,
          "a node's certificate needs both extended key usages, server auth and client auth");
    }
    return ca;
  }

  private CertificatePath pathAt(List<X509Certificate> chain, Instant time)
      throws CertificateException {
    var target = new X509CertSelector();
    target.setCertificate(chain.get(0));
    try {
      var parameters =
          new PKIXBuilderParameters(
              cas.stream().map(ca -> new TrustAnchor(ca, null)).collect(Collectors.toSet()),
              target);
      parameters.setRevocationEnabled(false);
      parameters.setDate(Date.from(time));
      parameters.addCertStore(
          CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
      var path = (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(parameters);
      return new CertificatePath(
          Stream.concat(
                  path.getCertPath().getCertificates().stream().map(X509Certificate.class::cast),
                  Stream.of(path.getTrustAnchor().getTrustedCert()))
              .toList());
    } catch (GeneralSecurityException e) {
      throw new NodeTrustException(
          Rule.TRUSTED_CA,
          "no trusted CA has signed the certificate, whose issuer is "
              + chain.get(0).getIssuerX500Principal(),
          e);
    }
  }

  /** The time at which the last certificate of the chain became valid, so that all are. */
  private static Instant commonTime(List<X509Certificate> chain) {
    Instant end = chain.get(0).getNotAfter().toInstant();
    return chain.stream()
        .map(certificate -> certificate.getNotBefore().toInstant())
        .filter(begin -> !begin.isAfter(end))
        .max(Instant::compareTo)
        .orElse(end);
  }

  private static List<String> names(X509Certificate certificate) throws CertificateException {
    Collection<List<?>> all = certificate.getSubjectAlternativeNames();
    return all == null
        ? List.of()
        : all.stream()
            .filter(entry -> entry.get(0) instanceof Integer type && type == DNS_NAME)
            .map(entry -> String.valueOf(entry.get(1)))
            .toList();
  }
}
