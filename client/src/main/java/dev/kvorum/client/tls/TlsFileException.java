package dev.kvorum.client.tls;

import java.io.IOException;
import java.nio.file.Path;

/** A file with a certificate, a key or a CA can't be used. The message never has its content. */
public final class TlsFileException extends IOException {

  private static final long serialVersionUID = 1;

  /**
   * @param what follows the file's name in the message, as "is empty"
   */
  public TlsFileException(Path file, String what) {
    super(file + " " + what);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
