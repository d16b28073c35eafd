package dev.kvorum.client.http;

import dev.kvorum.client.tls.ClientTls;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A client's credentials and trusted CAs.
 *
 * @param tls is asked for each connection to an endpoint with {@code https://}
 * @param token is asked for each request
 * @param headers that an application sends with each request, as for a gateway
 */
public record Credentials(
    Optional<Supplier<ClientTls>> tls,
    Optional<Supplier<String>> token,
    Map<String, String> headers) {

  public static final Credentials NONE = new Credentials(Optional.empty(), Optional.empty());

  public Credentials(Optional<Supplier<ClientTls>> tls, Optional<Supplier<String>> token) {
    this(tls, token, Map.of());
  }

  /** Without the token. */
  @Override
  public String toString() {
    return "credentials";
  }
}
