package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.access.Sha256;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts each file of a backup by itself with AES-256-GCM. Its path is the associated data, so no
 * file can stand in for another. A file is {@code KVB1}, 8 bytes of the key's fingerprint, a random
 * nonce of 12 bytes, and the cipher text with its tag.
 */
final class BackupKey {

  private static final byte[] MAGIC = {'K', 'V', 'B', '1'};
  private static final String VARIABLE = "KV_BACKUP_KEY";
  private static final int KEY_BYTES = 32;
  private static final int FINGERPRINT_BYTES = 8;
  private static final int NONCE_BYTES = 12;
  private static final int NONCE_AT = MAGIC.length + FINGERPRINT_BYTES;
  private static final int HEAD_BYTES = NONCE_AT + NONCE_BYTES;
  private static final int TAG_BITS = 128;
  private static final int FILE_BYTES_MAX = 256;

  /** The mark of UTF-8, and the two marks of UTF-16. */
  private static final String BYTE_ORDER_MARK = "^(\\xef\\xbb\\xbf|\\xff\\xfe|\\xfe\\xff)";

  private final SecretKeySpec key;
  private final byte[] fingerprint;
  private final SecureRandom random = new SecureRandom();

  private BackupKey(byte[] bytes) {
    key = new SecretKeySpec(bytes, "AES");
    MessageDigest digest = Sha256.newDigest();
    digest.update(MAGIC);
    fingerprint = Arrays.copyOf(digest.digest(bytes), FINGERPRINT_BYTES);
  }

  /** Reads 32 bytes, or the same in hexadecimal or base64. */
  static BackupKey read(Path file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(FILE_BYTES_MAX);
    } catch (IOException e) {
      throw CommandFailedException.usage(
          "the key file can't be read: " + BackupFailures.describe(e), "");
    }
    return parse(bytes, file.toString());
  }

  /** The key in a variable, which a Secret of Kubernetes sets for all Jobs. */
  static Optional<BackupKey> of(Map<String, String> environment) {
    return Optional.ofNullable(environment.get(VARIABLE))
        .map(text -> parse(text.getBytes(StandardCharsets.UTF_8), VARIABLE));
  }

  private static BackupKey parse(byte[] bytes, String origin) {
    // In UTF-16 of either byte order, each character of a key has a zero byte beside it.
    String text =
        new String(bytes, StandardCharsets.ISO_8859_1)
            .replaceFirst(BYTE_ORDER_MARK, "")
            .replace("\0", "")
            .strip();
    if (text.matches("\\p{XDigit}{64}")) {
      return new BackupKey(HexFormat.of().parseHex(text));
    }
    if (text.matches("[A-Za-z0-9+/]{43}=")) {
      return new BackupKey(Base64.getDecoder().decode(text));
    }
    if (bytes.length != KEY_BYTES) {
      throw CommandFailedException.usage(
          origin + " has no key: that is 32 bytes, also in hexadecimal or base64",
          "Existing backups need the key that they were made with. For new ones, make a key by"
              + " 'openssl rand -hex 32 > FILE', and keep a copy away from the cluster.");
    }
    return new BackupKey(bytes);
  }

  /** The fingerprint of the key that a file is encrypted with; empty for a plain file. */
  static Optional<String> fingerprintOf(byte[] file) {
    return file.length >= HEAD_BYTES && Arrays.equals(file, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
        ? Optional.of(HexFormat.of().formatHex(file, MAGIC.length, NONCE_AT))
        : Optional.empty();
  }

  String fingerprint() {
    return HexFormat.of().formatHex(fingerprint);
  }

  byte[] encrypt(String path, byte[] plain) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    byte[] file = new byte[HEAD_BYTES + plain.length + TAG_BITS / Byte.SIZE];
    ByteBuffer.wrap(file).put(MAGIC).put(fingerprint).put(nonce);
    try {
      cipher(Cipher.ENCRYPT_MODE, path, file).doFinal(plain, 0, plain.length, file, HEAD_BYTES);
      return file;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has AES-GCM", e);
    }
  }

  /** Empty if the file was changed, or was written for another path or with another key. */
  Optional<byte[]> decrypt(String path, byte[] file) {
    if (!fingerprintOf(file).equals(Optional.of(fingerprint()))
        || file.length < HEAD_BYTES + TAG_BITS / Byte.SIZE) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          cipher(Cipher.DECRYPT_MODE, path, file)
              .doFinal(file, HEAD_BYTES, file.length - HEAD_BYTES));
    } catch (AEADBadTagException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has AES-GCM", e);
    }
  }

  private Cipher cipher(int mode, String path, byte[] file) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, file, NONCE_AT, NONCE_BYTES));
    cipher.updateAAD(path.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }
}
