package dev.kvorum.kvnode.tls;

import dev.kvorum.client.tls.CertificatePath;
import dev.kvorum.client.tls.NodeTrust;
import dev.kvorum.client.tls.TlsFileException;
import dev.kvorum.client.tls.TlsIdentity;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/**
 * The content of a node's files, checked together (safety rule S2).
 *
 * @param cas all that the file names
 * @param issuer the one of them that the certificate leads to
 */
record NodeCertificates(
    TlsIdentity identity, List<X509Certificate> cas, X509Certificate issuer, CertificatePath path) {

  /**
   * @param name that the certificates of nodes have
   */
  static NodeCertificates of(KeyFiles.Content files, String name) throws TlsFileException {
    TlsIdentity identity = TlsIdentity.of(files.certificate(), files.key());
    List<X509Certificate> cas = files.ca().certificates();
    try {
      var trust = new NodeTrust(cas, name);
      return new NodeCertificates(
          identity, cas, trust.check(identity.chain()), trust.longestPath(identity.chain()));
    } catch (CertificateException e) {
      throw new TlsFileException(
          files.certificate().path(),
          "can't be used with the CAs in %s: %s".formatted(files.ca().path(), e.getMessage()));
    }
  }

  /** The certificate of the path that clients refuse at that time, or else will refuse first. */
  X509Certificate weakestAt(Instant time) {
    return path.certificates().stream()
        .filter(certificate -> !NodeTrust.isValidAt(certificate, time))
        .findFirst()
        .orElseGet(path::firstToExpire);
  }

  /** What a message calls a certificate of the path. */
  String nameOf(X509Certificate certificate) {
    return certificate.equals(identity.certificate())
        ? "certificate"
        : "CA certificate \"%s\"".formatted(certificate.getSubjectX500Principal());
  }
}
