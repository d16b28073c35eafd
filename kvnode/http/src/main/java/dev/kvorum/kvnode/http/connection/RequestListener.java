package dev.kvorum.kvnode.http.connection;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.http1.Http1ConnectionListener;

/** Helidon's callbacks for the request line and the headers of each request. */
final class RequestListener implements Http1ConnectionListener {

  @Override
  public void prologue(ConnectionContext context, HttpPrologue prologue) {
    TrackedConnection.current().begin();
  }

  @Override
  public void headers(ConnectionContext context, Headers headers) {
    RequestStream requests = ((TrackedContext) context).requests();
    requests.headersEnd(BodyFraming.of(headers, requests.http10()));
    if (requests.http10()) {
      asHttp11((WritableHeaders<?>) headers);
    }
  }

  /** HTTP/1.0 closes the connection by default, and doesn't know "100 Continue". */
  private static void asHttp11(WritableHeaders<?> headers) {
    headers.remove(HeaderNames.EXPECT);
    if (!headers.containsToken(HeaderValues.CONNECTION_KEEP_ALIVE)) {
      headers.set(HeaderValues.CONNECTION_CLOSE);
    }
  }
}
