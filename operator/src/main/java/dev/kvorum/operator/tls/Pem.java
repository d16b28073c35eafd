package dev.kvorum.operator.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Certificates and keys as text (RFC 7468). The parsers' own messages are left out of problems,
 * since they may quote the input.
 */
final class Pem {

  private static final Pattern KEY =
      Pattern.compile(
          "-----BEGIN (RSA |RSA-PSS |EC |)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");

  private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final int LONG_LENGTH = 0x80;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  private Pem() {}

  /**
   * @param file the text's name, for the problem
   * @return at least one
   */
  static List<X509Certificate> certificates(String file, String text) throws CertificateProblem {
    List<X509Certificate> certificates;
    try {
      certificates =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
    } catch (CertificateException _) {
      throw CertificateProblem.unusable(file + " is no complete certificate in PEM");
    }
    if (certificates.isEmpty()) {
      throw CertificateProblem.unusable(file + " is missing or empty");
    }
    return certificates;
  }

  /**
   * Reads a key in PKCS#8, PKCS#1 or SEC 1.
   *
   * @param publicKey of its certificate, which says the algorithm
   */
  static PrivateKey privateKey(String text, PublicKey publicKey) throws CertificateProblem {
    Matcher block = KEY.matcher(text);
    if (!block.find()) {
      throw CertificateProblem.unusable(
          "tls.key is no complete, unencrypted key in PKCS#8, PKCS#1 or SEC 1");
    }
    try {
      byte[] der = Base64.getMimeDecoder().decode(block.group(2));
      return KeyFactory.getInstance(publicKey.getAlgorithm())
          .generatePrivate(
              new PKCS8EncodedKeySpec(block.group(1).isEmpty() ? der : pkcs8(der, publicKey)));
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      throw CertificateProblem.unusable(
          "tls.key is no %s key, which tls.crt needs".formatted(publicKey.getAlgorithm()));
    }
  }

  static String text(List<X509Certificate> certificates) {
    return certificates.stream()
        .map(each -> block("CERTIFICATE", der(each)))
        .collect(Collectors.joining());
  }

  static String text(PrivateKey key) {
    return block("PRIVATE KEY", key.getEncoded());
  }

  static byte[] der(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a certificate that was parsed has an encoding", e);
    }
  }

  private static String block(String label, byte[] der) {
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
        .formatted(label, LINES.encodeToString(der));
  }

  /** PKCS#8 wraps the older formats with the algorithm, which a public key begins with. */
  private static byte[] pkcs8(byte[] key, PublicKey publicKey) {
    byte[] info = publicKey.getEncoded();
    int start = contentStart(info, 0);
    byte[] algorithm = Arrays.copyOfRange(info, start, end(info, start));
    return element(SEQUENCE, VERSION_0, algorithm, element(OCTET_STRING, key));
  }

  private static int contentStart(byte[] der, int element) {
    int first = der[element + 1] & 0xff;
    return element + 2 + (first < LONG_LENGTH ? 0 : first - LONG_LENGTH);
  }

  private static int end(byte[] der, int element) {
    int first = der[element + 1] & 0xff;
    int length =
        first < LONG_LENGTH
            ? first
            : new BigInteger(1, der, element + 2, first - LONG_LENGTH).intValueExact();
    return contentStart(der, element) + length;
  }

  private static byte[] element(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (length < LONG_LENGTH) {
      out.write(length);
    } else {
      int bytes = Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length), Byte.SIZE);
      out.write(LONG_LENGTH + bytes);
      for (int place = bytes - 1; place >= 0; place--) {
        out.write(length >> (place * Byte.SIZE));
      }
    }
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
