package dev.kvorum.kvnode.tls;

import dev.kvorum.client.tls.NodeTrust;
import dev.kvorum.client.tls.TlsFileException;
import dev.kvorum.client.tls.TlsIdentity;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The content of a node's files, checked together (safety rule S2).
 *
 * @param cas all that the file names
 * @param issuer the one of them that the certificate leads to
 */
record NodeCertificates(TlsIdentity identity, List<X509Certificate> cas, X509Certificate issuer) {

  /**
   * @param name that the certificates of nodes have
   */
  static NodeCertificates of(KeyFiles.Content files, String name) throws TlsFileException {
    TlsIdentity identity = TlsIdentity.of(files.certificate(), files.key());
    List<X509Certificate> cas = files.ca().certificates();
    try {
      return new NodeCertificates(identity, cas, new NodeTrust(cas, name).check(identity.chain()));
    } catch (CertificateException e) {
      throw new TlsFileException(
          files.certificate().path(),
          "can't be used with the CAs in %s: %s".formatted(files.ca().path(), e.getMessage()));
    }
  }
}
