package dev.kvorum.operator.observe;

import java.net.URI;
import java.net.http.HttpClient;
import java.util.Optional;

/**
 * A node's admin port.
 *
 * @param address {@code host:port}
 * @param tls the client with the cluster's certificate; empty: the node has no TLS
 */
public record AdminEndpoint(String address, Optional<HttpClient> tls) {

  public static AdminEndpoint plain(String address) {
    return new AdminEndpoint(address, Optional.empty());
  }

  URI uri(String path) {
    return URI.create((tls.isPresent() ? "https://" : "http://") + address + path);
  }
}
