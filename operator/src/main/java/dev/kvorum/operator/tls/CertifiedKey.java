package dev.kvorum.operator.tls;

import dev.kvorum.client.tls.PemFile;
import dev.kvorum.client.tls.TlsFileException;
import dev.kvorum.client.tls.TlsIdentity;
import dev.kvorum.operator.model.ObjectNames;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;

/**
 * A private key and its certificate.
 *
 * @param chain the key's certificate first, then those of intermediate CAs
 */
record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {

  CertifiedKey {
    chain = List.copyOf(chain);
  }

  /**
   * Reads {@code tls.crt}, in any order, and {@code tls.key}, and checks that they belong together.
   */
  static CertifiedKey of(Map<String, String> files) throws CertificateProblem {
    // CAs come last, so that the problem that is reported is the leaf's.
    List<X509Certificate> given =
        certificates(files).stream()
            .sorted(Comparator.comparing(one -> one.getBasicConstraints() >= 0))
            .toList();
    String keyText = files.getOrDefault(ObjectNames.PRIVATE_KEY, "");
    try {
      TlsIdentity identity = identity(given, keyText);
      return new CertifiedKey(identity.issuerChain(), identity.key());
    } catch (TlsFileException e) {
      throw CertificateProblem.unusable(describe(e.defect(), given.getFirst()));
    }
  }

  private static String describe(TlsFileException.Defect defect, X509Certificate leaf) {
    return switch (defect) {
      case KEY_REFUSED ->
          "tls.crt has a key that nodes refuse: use RSA from 2048 bits on, EC with P-256, P-384 or"
              + " P-521, or Ed25519";
      case KEY_UNDECODABLE ->
          "tls.key is no %s key, which tls.crt needs".formatted(leaf.getPublicKey().getAlgorithm());
      case KEY_MISMATCH -> "tls.key is not the key of tls.crt";
      case OTHER -> "tls.key is no complete, unencrypted key in PKCS#8, PKCS#1 or SEC 1";
    };
  }

  private static List<X509Certificate> certificates(Map<String, String> files)
      throws CertificateProblem {
    return Pem.certificates(
        ObjectNames.CERTIFICATE_KEY, files.getOrDefault(ObjectNames.CERTIFICATE_KEY, ""));
  }

  X509Certificate certificate() {
    return chain.getFirst();
  }

  /** In hexadecimal. */
  String serial() {
    return certificate().getSerialNumber().toString(16);
  }

  Map<String, String> files() {
    return Map.of(
        ObjectNames.CERTIFICATE_KEY, Pem.text(chain), ObjectNames.PRIVATE_KEY, PemFile.encode(key));
  }

  /**
   * Presents the certificate also to a node that doesn't name its CA yet. The JDK's key managers
   * would present none, and that connection would stay anonymous for as long as it is in use.
   */
  KeyManager keyManager() throws TlsFileException {
    return identity(chain, PemFile.encode(key));
  }

  private static TlsIdentity identity(List<X509Certificate> certificates, String key)
      throws TlsFileException {
    return TlsIdentity.of(
        new PemFile(Path.of(ObjectNames.CERTIFICATE_KEY), Pem.text(certificates)),
        new PemFile(Path.of(ObjectNames.PRIVATE_KEY), key));
  }

  /** Leaves the key out. */
  @Override
  public String toString() {
    return "the key of certificate " + serial();
  }
}
