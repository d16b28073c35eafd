package dev.kvorum.kvnode.cli.client;

import dev.kvorum.kvnode.tls.ClientTls;
import java.util.Optional;

/**
 * A client's credentials and trusted CAs.
 *
 * @param tls for endpoints with {@code https://}
 * @param token is sent with each request
 */
public record Credentials(Optional<ClientTls> tls, Optional<String> token) {

  public static final Credentials NONE = new Credentials(Optional.empty(), Optional.empty());

  /** Without the token. */
  @Override
  public String toString() {
    return "credentials";
  }
}
