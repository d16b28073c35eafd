package dev.kvorum.operator.tls;

import dev.kvorum.operator.model.ObjectNames;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;

/**
 * A private key and its certificate.
 *
 * @param chain the key's certificate first, then those of intermediate CAs
 */
record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {

  CertifiedKey {
    chain = List.copyOf(chain);
  }

  /** Reads {@code tls.crt} and {@code tls.key}, and checks that they belong together. */
  static CertifiedKey of(Map<String, String> files) throws CertificateProblem {
    List<X509Certificate> chain =
        Pem.certificates(
            ObjectNames.CERTIFICATE_KEY, files.getOrDefault(ObjectNames.CERTIFICATE_KEY, ""));
    PrivateKey key =
        Pem.privateKey(
            files.getOrDefault(ObjectNames.PRIVATE_KEY, ""), chain.getFirst().getPublicKey());
    CertifiedKey both = new CertifiedKey(chain, key);
    if (!both.isPair()) {
      throw CertificateProblem.unusable("tls.key is not the key of tls.crt");
    }
    return both;
  }

  X509Certificate certificate() {
    return chain.getFirst();
  }

  Map<String, String> files() {
    return Map.of(
        ObjectNames.CERTIFICATE_KEY, Pem.text(chain), ObjectNames.PRIVATE_KEY, Pem.text(key));
  }

  KeyStore keyStore(String alias, char[] password) throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(alias, key, password, chain.toArray(X509Certificate[]::new));
    return store;
  }

  private boolean isPair() {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        };
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(certificate().getPublicKey());
      return signature.verify(signed);
    } catch (GeneralSecurityException _) {
      return false; // the keys differ in length or curve
    }
  }

  /** Leaves the key out. */
  @Override
  public String toString() {
    return "the key of certificate " + certificate().getSerialNumber().toString(16);
  }
}
