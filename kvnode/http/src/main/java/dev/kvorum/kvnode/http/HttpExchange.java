package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.InternalErrors;
import dev.kvorum.kvnode.http.connection.ContentLengthFilter;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.http.kv.EventWriter;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;

/** A request and its connection; sends the {@link HttpResponse}. */
record HttpExchange(ServerRequest request, ServerResponse response, TrackedConnection connection) {

  void send(HttpResponse httpResponse) {
    response.status(httpResponse.status());
    httpResponse.headers().forEach(response::header);
    if (connection.closesNext() || leavesBodyUnsent() || endsWithConnection(httpResponse)) {
      response.header(HeaderValues.CONNECTION_CLOSE);
    } else if (connection.http10()) {
      response.header(HeaderValues.CONNECTION_KEEP_ALIVE); // if asked for, else Helidon closes
    }
    if (hasNoLength(httpResponse)) {
      response.header(ContentLengthFilter.NO_LENGTH);
    }
    switch (httpResponse) {
      case HttpResponse.Whole(_, _, byte[] body, _) when isHead() -> {
        if (!hasNoLength(httpResponse)) {
          response.headers().contentLength(body.length);
        }
        response.send();
      }
      case HttpResponse.Whole(_, _, byte[] body, _) -> response.send(body);
      case HttpResponse.Streamed _ when isHead() -> response.send();
      case HttpResponse.Streamed streamed -> stream(streamed);
    }
  }

  /** Helidon calls this when the complete response has been written. */
  void sent() {
    if (closesConnection()) {
      connection.lastResponseSent();
    } else {
      connection.responseSent();
    }
  }

  /**
   * Most responses have no such header, and a search for a token costs more than one for a name.
   */
  private boolean closesConnection() {
    return response.headers().contains(HeaderNames.CONNECTION)
        && response.headers().containsToken(HeaderValues.CONNECTION_CLOSE);
  }

  /**
   * RFC 9110 §8.6: a 204 has no length, and a 304 may only have that of the unsent value. Otherwise
   * caches take its 0 for the length of the value and serve empty responses from then on.
   */
  private boolean hasNoLength(HttpResponse httpResponse) {
    return httpResponse.status() == Status.NO_CONTENT_204
        || httpResponse.status() == Status.NOT_MODIFIED_304
        || httpResponse instanceof HttpResponse.Streamed
            && (isHead() || endsWithConnection(httpResponse));
  }

  /** HTTP/1.0 has no chunks: the end of the connection ends a streamed body. */
  private boolean endsWithConnection(HttpResponse httpResponse) {
    return connection.http10() && httpResponse instanceof HttpResponse.Streamed;
  }

  private boolean isHead() {
    return request.prologue().method().text().equals("HEAD");
  }

  private void stream(HttpResponse.Streamed answer) {
    try (var out = response.outputStream()) {
      if (endsWithConnection(answer) && !answer.headers().contains(EventWriter.CONTENT_TYPE)) {
        var guard = new TruncationGuard(out);
        answer.body().writeTo(guard);
        guard.complete();
      } else {
        answer.body().writeTo(out);
      }
    } catch (IOException e) {
      throw new CloseConnectionException("the client closed the connection during a response", e);
    } catch (CloseConnectionException e) {
      throw e;
    } catch (RuntimeException e) {
      // The status has been sent. Without the last chunk, clients see that the response is
      // incomplete.
      throw new CloseConnectionException(
          "a response failed half-way, id " + InternalErrors.log(e, request), e);
    }
  }

  /**
   * The client waits for a "100 Continue" that it doesn't get. After the response it may or may not
   * send its body.
   */
  private boolean leavesBodyUnsent() {
    return request.headers().contains(HeaderNames.EXPECT)
        && request.content().hasEntity()
        && !request.continueSent();
  }

  /**
   * Reads the rest of a body, up to a limit, before the connection is closed: a socket closed with
   * unread bytes is reset, and the client may then lose the response. This may take minutes.
   */
  void discardBody() {
    if (!connection.discardsBody()) {
      throw new CloseConnectionException("the node is too busy to read a refused body");
    }
    if (!request.content().hasEntity() || request.content().consumed() || leavesBodyUnsent()) {
      return;
    }
    connection.restBeforeDiscarding(request.headers().contentLength().orElse(0));
    if (!closesConnection()) {
      return; // Helidon reads it before the next request
    }
    try {
      request.content().consume();
    } catch (RuntimeException e) {
      throw new CloseConnectionException("the rest of a body could not be read", e);
    }
  }
}
