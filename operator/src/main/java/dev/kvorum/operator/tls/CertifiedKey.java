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
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A private key and its certificate.
 *
 * @param chain the key's certificate first, then those of intermediate CAs
 */
record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {

  private static final String RSA_PSS = "RSASSA-PSS";
  private static final PSSParameterSpec PSS_SHA256 =
      new PSSParameterSpec(
          "SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, PSSParameterSpec.TRAILER_FIELD_BC);
  private static final int RSA_BITS_MIN = 2048;
  private static final Set<Integer> NIST_BITS = Set.of(256, 384, 521);

  CertifiedKey {
    chain = List.copyOf(chain);
  }

  /**
   * Reads {@code tls.crt}, in any order, and {@code tls.key}, and checks that they belong together.
   */
  static CertifiedKey of(Map<String, String> files) throws CertificateProblem {
    List<X509Certificate> given = certificates(files);
    String keyText = files.getOrDefault(ObjectNames.PRIVATE_KEY, "");
    List<CertificateProblem> problems = new ArrayList<>();
    // CAs come last, so that the problem that is reported is the leaf's.
    for (X509Certificate each :
        given.stream()
            .sorted(Comparator.comparing(one -> one.getBasicConstraints() >= 0))
            .toList()) {
      try {
        return of(chainOf(each, given), keyText);
      } catch (CertificateProblem e) {
        problems.add(e);
      }
    }
    throw problems.getFirst();
  }

  private static CertifiedKey of(List<X509Certificate> chain, String keyText)
      throws CertificateProblem {
    if (!isAcceptedByNodes(chain.getFirst().getPublicKey())) {
      throw CertificateProblem.unusable(
          "tls.crt has a key that nodes refuse: use RSA from 2048 bits on, EC with P-256, P-384 or"
              + " P-521, or Ed25519");
    }
    PrivateKey key = Pem.privateKey(keyText, chain.getFirst().getPublicKey());
    CertifiedKey both = new CertifiedKey(chain, key);
    if (!both.isPair()) {
      throw CertificateProblem.unusable("tls.key is not the key of tls.crt");
    }
    return both;
  }

  private static List<X509Certificate> certificates(Map<String, String> files)
      throws CertificateProblem {
    return Pem.certificates(
        ObjectNames.CERTIFICATE_KEY, files.getOrDefault(ObjectNames.CERTIFICATE_KEY, ""));
  }

  /** The leaf and its issuers, in the order that a key store needs. */
  private static List<X509Certificate> chainOf(X509Certificate leaf, List<X509Certificate> given) {
    List<X509Certificate> rest = new ArrayList<>(given.stream().distinct().toList());
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(leaf);
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      rest.remove(last);
      next =
          rest.stream()
              .filter(each -> each.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
              .findFirst();
    }
    return chain;
  }

  /** Whether a node of 0.2.0 can read the files that this was read from. */
  boolean suitsOldNodes(Map<String, String> files) throws CertificateProblem {
    return !key.getAlgorithm().equals(RSA_PSS)
        && certificates(files).getFirst().equals(certificate());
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
      if (algorithm.equals(RSA_PSS)) {
        signature.setParameter(Objects.requireNonNullElse(key.getParams(), PSS_SHA256));
      }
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
