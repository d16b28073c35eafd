package dev.kvorum.client.tls;

import java.io.IOException;
import java.nio.file.Path;

/** A file with a certificate, a key or a CA can't be used. The message never has its content. */
public final class TlsFileException extends IOException {

  private static final long serialVersionUID = 1;

  /** What is wrong, for a caller that words its own message. */
  public enum Defect {
    /** The certificate's key has an algorithm or a size that isn't accepted. */
    KEY_REFUSED,
    /** The key is damaged, or has another algorithm than the certificate's. */
    KEY_UNDECODABLE,
    /** The key is intact, but belongs to another certificate. */
    KEY_MISMATCH,
    OTHER
  }

  private final Defect defect;

  /**
   * @param what follows the file's name in the message, as "is empty"
   */
  public TlsFileException(Path file, String what) {
    this(file, Defect.OTHER, what);
  }

  TlsFileException(Path file, Defect defect, String what) {
    super(file + " " + what);
    this.defect = defect;
  }

  public Defect defect() {
    return defect;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
