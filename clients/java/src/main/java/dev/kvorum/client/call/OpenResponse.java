package dev.kvorum.client.call;

import dev.kvorum.client.http.Response;

/** A node's success whose body goes on, as that of a watch. It owns its connection. */
public record OpenResponse(Response response) implements AutoCloseable {
  /** Any thread may call it; a blocked read then fails. */
  @Override
  public void close() {
    response.connection().abort();
  }
}
