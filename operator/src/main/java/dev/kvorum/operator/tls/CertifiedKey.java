package dev.kvorum.operator.tls;

import dev.kvorum.operator.model.ObjectNames;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECFieldFp;
import java.security.spec.EllipticCurve;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A private key and its certificate.
 *
 * @param chain the key's certificate first, then those of intermediate CAs
 */
record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {

  private static final int RSA_BITS_MIN = 2048;
  private static final Set<Integer> NIST_BITS = Set.of(256, 384, 521);

  CertifiedKey {
    chain = List.copyOf(chain);
  }

  /** Reads {@code tls.crt} and {@code tls.key}, and checks that they belong together. */
  static CertifiedKey of(Map<String, String> files) throws CertificateProblem {
    List<X509Certificate> chain =
        Pem.certificates(
            ObjectNames.CERTIFICATE_KEY, files.getOrDefault(ObjectNames.CERTIFICATE_KEY, ""));
    if (!isAcceptedByNodes(chain.getFirst().getPublicKey())) {
      throw CertificateProblem.unusable(
          "tls.crt has a key that nodes refuse: use RSA from 2048 bits on, EC with P-256, P-384 or"
              + " P-521, or Ed25519");
    }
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

  /** The rule of the nodes. A roll to another key would end with a pod that can't start. */
  private static boolean isAcceptedByNodes(PublicKey key) {
    return switch (key) {
      case RSAPublicKey rsa -> rsa.getModulus().bitLength() >= RSA_BITS_MIN;
      case ECPublicKey ec -> isNistCurve(ec.getParams().getCurve());
      default -> key instanceof EdECPublicKey;
    };
  }

  /** Unlike other curves of their sizes, they have the coefficient a = -3. */
  private static boolean isNistCurve(EllipticCurve curve) {
    return curve.getField() instanceof ECFieldFp field
        && NIST_BITS.contains(field.getFieldSize())
        && field.getP().subtract(curve.getA()).equals(BigInteger.valueOf(3));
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
