package dev.kvorum.kvnode.log;

import java.io.IOException;

/** The disk has failed to read a file that is open, as with a bad sector. */
public final class ReadFailedException extends IOException {
  private static final long serialVersionUID = 1;

  public ReadFailedException(String path, long offset, IOException cause) {
    super(path + " at offset " + offset + " can't be read: " + cause.getMessage(), cause);
  }
}
