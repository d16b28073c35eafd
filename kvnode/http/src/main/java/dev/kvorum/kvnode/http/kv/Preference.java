package dev.kvorum.kvnode.http.kv;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;

/**
 * What a client may ask for in the header {@code Prefer} (RFC 7240). A node ignores an unknown
 * preference, but rejects an unknown parameter.
 */
enum Preference {
  RESUMABLE_LIST("resumable-list"),
  SHORT_LOCK_WAIT("short-lock-wait"),
  SMALL_VALUES("small-values");

  private static final HeaderName PREFER = HeaderNames.create("Prefer");

  private final String text;

  Preference(String text) {
    this.text = text;
  }

  boolean isIn(ServerRequest request) {
    return request.headers().values(PREFER).stream()
        .anyMatch(preference -> preference.strip().equalsIgnoreCase(text));
  }
}
