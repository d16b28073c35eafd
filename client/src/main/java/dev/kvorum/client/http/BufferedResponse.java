package dev.kvorum.client.http;

import java.util.Optional;

/**
 * A node's success that was read to its end.
 *
 * @param etag as it was sent, in quotes
 * @param version the etag without its quotes, which shells remove; {@code --if-match} takes both
 * @param stalenessMs age of a stale read
 * @param ttlMs how long the key still lives
 */
public record BufferedResponse(
    int status,
    Optional<String> etag,
    Optional<String> version,
    Optional<String> stalenessMs,
    Optional<String> ttlMs,
    byte[] body) {

  static BufferedResponse of(Response response) throws NoResponseException {
    return new BufferedResponse(
        response.status(),
        response.header("ETag"),
        response.version(),
        response.header("Kvorum-Staleness-Ms"),
        response.header("Kvorum-Ttl-Ms"),
        response.bytes());
  }
}
