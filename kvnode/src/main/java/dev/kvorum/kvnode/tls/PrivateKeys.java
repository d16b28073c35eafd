package dev.kvorum.kvnode.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;

/** Decodes private keys. The JDK reads PKCS #8 only; cert-manager writes the older forms. */
final class PrivateKeys {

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

  /** Whether the public key verifies what the private one signs. */
  static boolean arePair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (publicKey.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              case String edwards -> edwards;
            });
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
