package dev.kvorum.kvnode.access;

/**
 * A token as the cluster stores it. The hash is fast: a slow one would be paid by each request, and
 * 256 random bits can't be guessed.
 *
 * @param sha256 of the token's text, in hexadecimal
 * @param note for people
 * @param expiresAtMillis {@link #NEVER} if it doesn't expire
 */
public record StoredToken(
    String id, String sha256, String note, long createdAtMillis, long expiresAtMillis) {

  public static final long NEVER = Long.MAX_VALUE;
  public static final int NOTE_CHARS_MAX = 128;

  public boolean isExpiredAt(long nowMillis) {
    return nowMillis >= expiresAtMillis;
  }
}
