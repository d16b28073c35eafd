package dev.kvorum.client.call;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Response;
import java.util.Optional;

/** Is told of each request that a {@link Call} has sent, on the call's thread. */
@FunctionalInterface
public interface ExchangeListener {

  /**
   * Must not throw.
   *
   * @param response whose body has been read; empty if none came
   */
  void ended(Endpoint endpoint, Optional<Response> response, long nanos);
}
