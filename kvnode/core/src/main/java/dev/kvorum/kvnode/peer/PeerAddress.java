package dev.kvorum.kvnode.peer;

import java.util.Optional;

/**
 * An address at which a node may accept connections from its peers.
 *
 * @param host host name or IP address; resolved anew for each attempt
 */
public record PeerAddress(String host, int port) {

  /** Parses {@code host:port}; empty if the text has another form. */
  public static Optional<PeerAddress> parse(String text) {
    int colon = text.lastIndexOf(':');
    String port = text.substring(colon + 1);
    if (colon < 1 || !port.matches("[0-9]{1,5}")) {
      return Optional.empty();
    }
    String host = text.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    return Optional.of(
        new PeerAddress(
            bracketed ? host.substring(1, host.length() - 1) : host, Integer.parseInt(port)));
  }

  @Override
  public String toString() {
    return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
  }
}
