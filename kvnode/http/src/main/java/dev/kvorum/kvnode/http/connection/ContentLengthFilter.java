package dev.kvorum.kvnode.http.connection;

import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Headers;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.http1.Http1ConnectionListener;

/**
 * Removes {@code Content-Length} from responses that must have none. Helidon adds one to each
 * response or sends it in chunks; {@link #NO_LENGTH} prevents both and is removed when the headers
 * are written.
 */
public final class ContentLengthFilter implements Http1ConnectionListener {

  /** A marker: no response is that long. */
  public static final Header NO_LENGTH =
      HeaderValues.createCached(HeaderNames.CONTENT_LENGTH, Long.toString(Long.MAX_VALUE));

  @Override
  public void headers(ConnectionContext context, Headers headers) {
    if (headers.contains(NO_LENGTH)) {
      ((WritableHeaders<?>) headers).remove(HeaderNames.CONTENT_LENGTH);
    }
  }
}
