package dev.kvorum.client.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECFieldFp;
import java.security.spec.EllipticCurve;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decodes private keys. The JDK reads PKCS #8 only; cert-manager writes the older forms. */
final class PrivateKeys {

  private static final int RSA_BITS_MIN = 2048;
  private static final Set<Integer> NIST_BITS = Set.of(256, 384, 521);
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final int LONG_FORM = 0x80;
  private static final byte[] VERSION_ZERO = {0x02, 0x01, 0x00};

  private PrivateKeys() {}

  static PrivateKey ofPkcs8(byte[] der, PublicKey publicKey) throws GeneralSecurityException {
    return KeyFactory.getInstance(publicKey.getAlgorithm())
        .generatePrivate(new PKCS8EncodedKeySpec(der));
  }

  /**
   * A key of PKCS #1 (RSA) or SEC 1 (EC). PKCS #8 is the same bytes after a version and the
   * algorithm (RFC 5208 §5), and the encoding of the public key begins with that algorithm.
   */
  static PrivateKey ofTraditional(byte[] der, PublicKey publicKey) throws GeneralSecurityException {
    byte[] info = publicKey.getEncoded();
    int algorithmAt = 2 + ((info[1] & LONG_FORM) == 0 ? 0 : info[1] & (LONG_FORM - 1));
    var content = new ByteArrayOutputStream();
    content.writeBytes(VERSION_ZERO);
    content.writeBytes(
        Arrays.copyOfRange(info, algorithmAt, algorithmAt + 2 + (info[algorithmAt + 1] & 0xff)));
    content.writeBytes(element(OCTET_STRING, der));
    return ofPkcs8(element(SEQUENCE, content.toByteArray()), publicKey);
  }

  /** Whether TLS 1.3 can sign with a key of this kind, and common clients accept it. */
  static boolean isAcceptedKind(PublicKey key) {
    if (key instanceof RSAPublicKey rsa) {
      return rsa.getModulus().bitLength() >= RSA_BITS_MIN && pssParameters(rsa).isPresent();
    }
    if (key instanceof ECPublicKey ec) {
      return isNistCurve(ec.getParams().getCurve());
    }
    return key instanceof EdECPublicKey;
  }

  /**
   * Parameters of TLS 1.3 (RFC 8446 §4.2.3) that the key allows; an RSA-PSS key may restrict them.
   */
  private static Optional<PSSParameterSpec> pssParameters(RSAPublicKey key) {
    return Stream.of(256, 384, 512)
        .map(
            bits ->
                new PSSParameterSpec(
                    "SHA-" + bits,
                    "MGF1",
                    new MGF1ParameterSpec("SHA-" + bits),
                    bits / Byte.SIZE,
                    PSSParameterSpec.TRAILER_FIELD_BC))
        .filter(tls -> !(key.getParams() instanceof PSSParameterSpec own) || allows(own, tls))
        .findFirst();
  }

  private static boolean allows(PSSParameterSpec key, PSSParameterSpec tls) {
    return key.getDigestAlgorithm().equals(tls.getDigestAlgorithm())
        && key.getMGFParameters() instanceof MGF1ParameterSpec mask
        && mask.getDigestAlgorithm().equals(tls.getDigestAlgorithm())
        && key.getSaltLength() <= tls.getSaltLength();
  }

  /** Unlike other curves of their sizes, they have the coefficient a = -3. */
  private static boolean isNistCurve(EllipticCurve curve) {
    return curve.getField() instanceof ECFieldFp field
        && NIST_BITS.contains(field.getFieldSize())
        && field.getP().subtract(curve.getA()).equals(BigInteger.valueOf(3));
  }

  /** Whether the public key verifies what the private one signs. */
  static boolean arePair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (publicKey.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> publicKey.getAlgorithm();
            });
    if (publicKey instanceof RSAPublicKey rsa && rsa.getAlgorithm().equals("RSASSA-PSS")) {
      signature.setParameter(pssParameters(rsa).orElseThrow());
    }
    signature.initSign(key);
    signature.update(VERSION_ZERO);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update(VERSION_ZERO);
    return signature.verify(signed);
  }

  private static byte[] element(int tag, byte[] content) {
    var out = new ByteArrayOutputStream();
    out.write(tag);
    byte[] length = BigInteger.valueOf(content.length).toByteArray();
    int from = length.length > 1 && length[0] == 0 ? 1 : 0;
    if (content.length >= LONG_FORM) {
      out.write(LONG_FORM | (length.length - from));
    }
    out.write(length, from, length.length - from);
    out.writeBytes(content);
    return out.toByteArray();
  }
}
