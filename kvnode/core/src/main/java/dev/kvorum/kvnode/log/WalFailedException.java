package dev.kvorum.kvnode.log;

/**
 * A write or a force of the log has failed. The process has to end, and recovery finds out what is
 * on the disk. The force is never repeated, because after a failed fsync the page cache marks pages
 * as clean that never reached the disk (safety rule 8).
 */
public final class WalFailedException extends RuntimeException {

  private static final long serialVersionUID = 1;

  WalFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
