package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.OptionalLong;

/** What a row says about how long its key lives. */
public sealed interface Lifetime {

  /** The member with the time that a key had left, in milliseconds. */
  String TTL_MS = "ttlMs";

  /** The member with the end of a key's life, in milliseconds since 1970. */
  String EXPIRES_AT_MILLIS = "expiresAtMillis";

  /** The member that is true for a key that doesn't expire. */
  String PERMANENT = "permanent";

  /** The member of a key that its store would have deleted with a lease or a session. */
  String LEASE = "lease";

  /** The member with the session that held a key. */
  String SESSION = "session";

  /** The session of a key whose dump doesn't show sessions. */
  String UNKNOWN_SESSION = "unknown";

  /** The row says nothing, as in a list that somebody has typed. The key lives as after a put. */
  record KeyspaceDefault() implements Lifetime {}

  /** The row says nothing, although it is a copy of a stored key, which may have been permanent. */
  record UnknownOfCopy() implements Lifetime {}

  /** The key that was copied had no expiry. */
  record Permanent() implements Lifetime {}

  /** The key that was copied belonged to a lease or a session, or was a lock. */
  record Leased() implements Lifetime {}

  /** The key was copied from a dump that doesn't show whether a session held it. */
  record PossiblyLeased() implements Lifetime {}

  /** The TTL that a key had left when it was copied. The row doesn't say when that was. */
  record Remaining(long millis) implements Lifetime {}

  /**
   * A TTL that counts from the write.
   *
   * @param millis 0 for ever
   */
  record For(long millis) implements Lifetime {}

  /**
   * A fixed end.
   *
   * @param ttlMillis what the key had left when it was copied, if the row says so
   */
  record Until(long epochMillis, OptionalLong ttlMillis) implements Lifetime {}

  /** Writes the members from which an import reads this lifetime, into the open JSON object. */
  default void write(JsonGenerator json) throws IOException {
    switch (this) {
      case KeyspaceDefault _, UnknownOfCopy _ -> {}
      case Permanent _ -> json.writeBooleanField(PERMANENT, true);
      case Leased _ -> json.writeBooleanField(LEASE, true);
      case PossiblyLeased _ -> json.writeStringField(SESSION, UNKNOWN_SESSION);
      case Remaining(long millis) -> json.writeNumberField(TTL_MS, millis);
      case For(long millis) when millis == 0 -> json.writeStringField("ttl", "none");
      case For(long millis) -> json.writeNumberField(TTL_MS, millis);
      case Until(long epochMillis, OptionalLong ttlMillis) -> {
        if (ttlMillis.isPresent()) {
          json.writeNumberField(TTL_MS, ttlMillis.getAsLong());
        }
        json.writeNumberField(EXPIRES_AT_MILLIS, epochMillis);
      }
    }
  }
}
