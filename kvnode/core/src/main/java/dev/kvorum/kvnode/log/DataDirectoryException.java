package dev.kvorum.kvnode.log;

/** The data directory can't be used. The message says what is wrong and what to do. */
public final class DataDirectoryException extends RuntimeException {

  private static final long serialVersionUID = 1;

  DataDirectoryException(String message) {
    super(message);
  }

  DataDirectoryException(String message, Throwable cause) {
    super(message + " (" + cause + ")", cause);
  }
}
