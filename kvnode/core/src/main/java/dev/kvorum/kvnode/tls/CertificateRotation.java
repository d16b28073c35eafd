package dev.kvorum.kvnode.tls;

import dev.kvorum.client.tls.NodeTrust;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Which certificate a node presents and which CAs it trusts: trust first, use later (safety rule
 * S1). Pure. If a node used new files at once:
 *
 * <ol>
 *   <li>kubelet brings a Secret with a new CA to one pod a minute before the others;
 *   <li>that node trusts nobody, and nobody trusts it;
 *   <li>with the second pod, no new connection can form a majority.
 * </ol>
 *
 * @param presented in handshakes
 * @param newest from the last usable files
 */
record CertificateRotation(
    TlsSettings settings,
    NodeCertificates presented,
    NodeCertificates newest,
    List<TrustedCa> trusted) {

  /**
   * A node that starts has no other certificate than that of its files.
   *
   * @param remembered the CAs that it trusted before its start
   */
  static CertificateRotation start(
      TlsSettings settings, NodeCertificates files, List<TrustedCa> remembered, Instant now) {
    List<TrustedCa> trusted = new ArrayList<>(remembered);
    trusted.removeIf(
        ca -> !files.cas().contains(ca.certificate()) && endsAtStart(ca, settings, now));
    files.cas().stream()
        .distinct()
        .filter(ca -> remembered.stream().noneMatch(known -> known.certificate().equals(ca)))
        .forEach(ca -> trusted.add(new TrustedCa(ca, Instant.EPOCH, Optional.empty())));
    return new CertificateRotation(settings, files, files, trusted).next(files, now);
  }

  /**
   * Whether the trust in a CA that the files lack ends before the first reload. The node may have
   * stopped before it saw the CA go, and must still drop the CA of a stolen key.
   */
  private static boolean endsAtStart(TrustedCa ca, TlsSettings settings, Instant now) {
    Instant end = ca.replacedAt().orElse(now).plus(settings.oldCaTrust());
    return end.isBefore(now.plus(LiveTls.RELOAD_INTERVAL));
  }

  /**
   * @param files the last usable ones, changed or not
   */
  CertificateRotation next(NodeCertificates files, Instant now) {
    List<TrustedCa> all = new ArrayList<>();
    files.cas().stream()
        .distinct()
        .forEach(
            ca -> all.add(new TrustedCa(ca, notAfter(now, trustedSince(ca)), Optional.empty())));
    for (TrustedCa ca : trusted) {
      if (!files.cas().contains(ca.certificate()) && !ca.isReplacedFor(overlap(), now)) {
        Instant replacedAt = notAfter(now, ca.replacedAt());
        all.add(new TrustedCa(ca.certificate(), ca.since(), Optional.of(replacedAt)));
      }
    }
    var trusting = new CertificateRotation(settings, presented, files, List.copyOf(all));
    return now.isBefore(trusting.newestShownFrom())
        ? trusting
        : new CertificateRotation(settings, files, files, trusting.trusted());
  }

  /** A time that was noted under a wrong date may be years ahead. The wait then begins anew. */
  private static Instant notAfter(Instant now, Optional<Instant> noted) {
    return noted.filter(now::isAfter).orElse(now);
  }

  /** From when on the other nodes are taken to trust the newest certificate. */
  Instant newestShownFrom() {
    return trustedSince(newest.issuer()).orElseThrow().plus(settings.newCaDelay());
  }

  NodeTrust trust() {
    return new NodeTrust(trusted.stream().map(TrustedCa::certificate).toList(), settings.name());
  }

  /**
   * Other nodes present certificates of a replaced CA for the delay, which begins later for some.
   */
  private Duration overlap() {
    Duration needed = settings.newCaDelay().multipliedBy(2);
    return settings.oldCaTrust().compareTo(needed) > 0 ? settings.oldCaTrust() : needed;
  }

  private Optional<Instant> trustedSince(X509Certificate ca) {
    return trusted.stream()
        .filter(known -> known.certificate().equals(ca))
        .map(TrustedCa::since)
        .findFirst();
  }
}
