package dev.kvorum.kvnode.tls;

import dev.kvorum.client.tls.NodeTrust;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Logs each change of a node's certificate and CAs, and warns before the certificate or one of its
 * CAs expires.
 */
final class CertificateLog {

  private static final System.Logger LOG = System.getLogger(CertificateLog.class.getName());
  private static final Duration WARN_BEFORE = Duration.ofDays(21);
  private static final Duration WARN_EVERY = Duration.ofHours(1);

  private List<X509Certificate> cas = List.of();
  private Optional<X509Certificate> presented = Optional.empty();
  private Optional<X509Certificate> waiting = Optional.empty();
  private Optional<X509Certificate> watched = Optional.empty();
  private boolean wasValid = true;
  private Instant nextWarning = Instant.MIN;

  void update(CertificateRotation rotation, Instant now) {
    List<X509Certificate> trusted = rotation.trust().cas();
    trusted.stream()
        .filter(ca -> !cas.contains(ca))
        .forEach(ca -> LOG.log(Level.INFO, "CA trusted " + describe(ca)));
    cas.stream()
        .filter(ca -> !trusted.contains(ca))
        .forEach(ca -> LOG.log(Level.INFO, "CA no longer trusted " + describe(ca)));
    cas = trusted;

    X509Certificate current = rotation.presented().identity().certificate();
    if (!presented.equals(Optional.of(current))) {
      LOG.log(Level.INFO, "certificate in use " + describe(current));
      presented = Optional.of(current);
      nextWarning = Instant.MIN;
    }
    X509Certificate newest = rotation.newest().identity().certificate();
    if (!newest.equals(current) && !waiting.equals(Optional.of(newest))) {
      LOG.log(
          Level.INFO,
          "certificate waits until all nodes trust its CA %s until=%s"
              .formatted(describe(newest), rotation.newestShownFrom()));
      waiting = Optional.of(newest);
    }
    warn(rotation.presented(), now);
  }

  private void warn(NodeCertificates files, Instant now) {
    X509Certificate certificate = files.weakestAt(now);
    boolean isValid = NodeTrust.isValidAt(certificate, now);
    if (isValid != wasValid || !watched.equals(Optional.of(certificate))) {
      watched = Optional.of(certificate);
      wasValid = isValid;
      nextWarning = Instant.MIN;
    }
    if (now.isBefore(nextWarning)
        || isValid && NodeTrust.isValidAt(certificate, now.plus(WARN_BEFORE))) {
      return;
    }
    nextWarning = now.plus(WARN_EVERY);
    LOG.log(
        Level.WARNING,
        isValid
            ? files.nameOf(certificate) + " expires soon " + describe(certificate)
            : "%s %s: nodes go on, but clients of the TLS ports refuse it"
                .formatted(files.nameOf(certificate), NodeTrust.whyInvalid(certificate, now)));
  }

  /** As openssl prints it. */
  static String serial(X509Certificate certificate) {
    String digits = certificate.getSerialNumber().toString(16).toUpperCase(Locale.ROOT);
    return digits.length() % 2 == 0 ? digits : "0" + digits;
  }

  private static String describe(X509Certificate certificate) {
    return "subject=\"%s\" serial=%s notAfter=%s"
        .formatted(
            certificate.getSubjectX500Principal(),
            serial(certificate),
            certificate.getNotAfter().toInstant());
  }
}
