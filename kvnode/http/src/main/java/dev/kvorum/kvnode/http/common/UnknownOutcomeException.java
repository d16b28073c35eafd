package dev.kvorum.kvnode.http.common;

/** A write failed inside the node, and it is unknown whether it was applied. */
public final class UnknownOutcomeException extends RuntimeException {

  public UnknownOutcomeException(Throwable cause) {
    super(cause);
  }
}
