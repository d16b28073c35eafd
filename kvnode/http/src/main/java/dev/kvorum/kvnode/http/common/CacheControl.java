package dev.kvorum.kvnode.http.common;

import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;

/** The {@code Cache-Control} header of responses (RFC 9111 §5.2.2). */
public final class CacheControl {

  /**
   * On every other response: a cache may store it, and must revalidate it before each use.
   * Otherwise caches guess a lifetime and serve a value long after a new one was written.
   */
  public static final Header NO_CACHE =
      HeaderValues.createCached(HeaderNames.CACHE_CONTROL, "no-cache");

  /** On a response with a secret. */
  public static final Header NO_STORE =
      HeaderValues.createCached(HeaderNames.CACHE_CONTROL, "no-store");

  private CacheControl() {}
}
