package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.tls.LiveTls;
import java.util.Optional;

/**
 * How a node protects its HTTP ports.
 *
 * @param tls empty if the node has none
 */
public record HttpSecurity(Optional<TlsPorts> tls, AccessMode access) {

  public static final HttpSecurity OPEN = new HttpSecurity(Optional.empty(), AccessMode.OPEN);

  /**
   * @param clientPort 0 for any free port, as for {@code adminPort}
   * @param isRequired whether the plain client port serves {@code /health} only
   */
  public record TlsPorts(LiveTls certificates, int clientPort, int adminPort, boolean isRequired) {}

  public Optional<LiveTls> certificates() {
    return tls.map(TlsPorts::certificates);
  }

  public boolean requiresTlsOfClients() {
    return tls.filter(TlsPorts::isRequired).isPresent();
  }
}
