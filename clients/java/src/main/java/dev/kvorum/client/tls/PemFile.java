package dev.kvorum.client.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The content of a file with certificates or a key in PEM (RFC 7468). */
public record PemFile(Path path, String text) {

  /** A bundle of all public CAs has a quarter of this. */
  private static final int BYTES_MAX = 1 << 20;

  private static final int LINE_CHARS = 64;
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final Pattern BEGIN =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+(?:-[A-Z0-9 ]+)?)-----");

  private record Block(String label, String base64) {}

  public static PemFile read(Path path) throws TlsFileException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(path)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (NoSuchFileException e) {
      throw new TlsFileException(path, "does not exist");
    } catch (AccessDeniedException e) {
      throw new TlsFileException(path, "can't be read by this user");
    } catch (IOException e) {
      throw new TlsFileException(path, "can't be read: " + e.getMessage());
    }
    if (bytes.length > BYTES_MAX) {
      throw new TlsFileException(path, "is larger than 1 MiB");
    }
    return new PemFile(path, new String(bytes, StandardCharsets.ISO_8859_1));
  }

  /** All certificates of the file, at least one. */
  public List<X509Certificate> certificates() throws TlsFileException {
    List<X509Certificate> all = new ArrayList<>();
    for (Block block : blocks()) {
      if (block.label().equals(CERTIFICATE)) {
        try {
          all.add(certificate(bytes(block)));
        } catch (CertificateException e) {
          throw new TlsFileException(path, "has a damaged certificate: " + e.getMessage());
        }
      }
    }
    if (all.isEmpty()) {
      throw new TlsFileException(path, "has no certificate in PEM (BEGIN CERTIFICATE)");
    }
    return List.copyOf(all);
  }

  /**
   * @param publicKey of the certificate that the key should belong to
   * @throws GeneralSecurityException if the key is damaged or of another kind
   */
  PrivateKey privateKey(PublicKey publicKey) throws TlsFileException, GeneralSecurityException {
    Block block =
        blocks().stream()
            .filter(each -> each.label().endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() -> new TlsFileException(path, "has no key in PEM (BEGIN PRIVATE KEY)"));
    if (block.label().startsWith("ENCRYPTED") || block.base64().contains("Proc-Type:")) {
      throw new TlsFileException(path, "has a key with a password: 'openssl pkey' removes it");
    }
    return block.label().equals("PRIVATE KEY")
        ? PrivateKeys.ofPkcs8(bytes(block), publicKey)
        : PrivateKeys.ofTraditional(bytes(block), publicKey);
  }

  public static byte[] der(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a certificate that was parsed has an encoding", e);
    }
  }

  public static X509Certificate certificate(byte[] der) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
  }

  /** A certificate as one block of PEM. */
  public static String encode(X509Certificate certificate) {
    return encode(CERTIFICATE, der(certificate));
  }

  /** A key as one block of PEM, in PKCS #8. */
  public static String encode(PrivateKey key) {
    return encode("PRIVATE KEY", key.getEncoded());
  }

  /** One block of PEM. */
  public static String encode(String label, byte[] der) {
    String lines = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, lines, label);
  }

  private List<Block> blocks() throws TlsFileException {
    if (text.isBlank()) {
      throw new TlsFileException(path, "is empty");
    }
    List<Block> blocks = new ArrayList<>();
    for (Matcher begin = BEGIN.matcher(text); begin.find(); ) {
      String end = "-----END " + begin.group(1) + "-----";
      int endAt = text.indexOf(end, begin.end());
      if (endAt < 0) {
        throw new TlsFileException(path, "is cut off: the line " + end + " is missing");
      }
      blocks.add(new Block(begin.group(1), text.substring(begin.end(), endAt)));
    }
    return blocks;
  }

  private byte[] bytes(Block block) throws TlsFileException {
    try {
      return Base64.getDecoder().decode(block.base64().replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw new TlsFileException(path, "has a damaged block " + block.label());
    }
  }

  /** Without the text, which may be a key. */
  @Override
  public String toString() {
    return path.toString();
  }
}
