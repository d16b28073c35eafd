package dev.kvorum.client.http;

import dev.kvorum.client.tls.ClientTls;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A client's credentials and trusted CAs.
 *
 * @param tls is asked for each connection to an endpoint with {@code https://}
 * @param token is asked for each request
 */
public record Credentials(Optional<Supplier<ClientTls>> tls, Optional<Supplier<String>> token) {

  public static final Credentials NONE = new Credentials(Optional.empty(), Optional.empty());

  /** Without the token. */
  @Override
  public String toString() {
    return "credentials";
  }
}
