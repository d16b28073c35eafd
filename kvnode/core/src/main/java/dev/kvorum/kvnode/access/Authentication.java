package dev.kvorum.kvnode.access;

/** The result of checking a credential. */
public sealed interface Authentication {

  /**
   * @param untilMillis when it has to be checked again at the latest
   */
  record Proven(Principal principal, long untilMillis) implements Authentication {}

  /**
   * @param about which credential it was, for the log; never a secret
   */
  record Failed(Reason reason, String about) implements Authentication {}

  enum Reason {
    NO_TOKEN,
    /**
     * A token stands in another header or in the query, or {@code Authorization} has neither a
     * bearer token nor a token as its password.
     */
    MISPLACED_TOKEN,
    /** It is cut off, mistyped, or no token of Kvorum. */
    DAMAGED_TOKEN,
    /** It was revoked, or is of another cluster. */
    UNKNOWN_TOKEN,
    EXPIRED_TOKEN,
    BAD_CERTIFICATE
  }
}
