package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.PlainTransport;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.Request;
import dev.kvorum.kvnode.cli.format.Content;
import dev.kvorum.kvnode.cli.format.Row;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Gives lines without a TTL that of {@code --ttl}, or finds out whether the keyspace gave them one.
 */
final class MissingTtls {

  private final OptionalLong givenMillis;
  private long lines;

  /** The last key that was left to the keyspace: a short TTL may have ended the earlier ones. */
  private Optional<Content> sample = Optional.empty();

  /**
   * @param givenMillis 0: for ever
   */
  MissingTtls(OptionalLong givenMillis) {
    this.givenMillis = givenMillis;
  }

  Row.Pair apply(Row.Pair pair) {
    if (pair.ttlMillis().isPresent()) {
      sample = sample.filter(key -> !Arrays.equals(key.bytes(), pair.key().bytes()));
      return pair;
    }
    if (givenMillis.isEmpty()) {
      lines++;
      sample = Optional.of(pair.key());
    }
    return new Row.Pair(pair.line(), pair.key(), pair.value(), givenMillis);
  }

  /** Client ports don't tell the settings of a keyspace, so it asks for a key that was written. */
  Optional<String> warning(Endpoints endpoints, String keyspace) {
    return sample
        .filter(key -> expires(endpoints, KeyTarget.of(keyspace, key.bytes())))
        .map(
            _ ->
                "%d lines have no TTL, and their keys will expire by the default TTL of keyspace %s. To make them permanent, import again with --ttl none."
                    .formatted(lines, keyspace));
  }

  private static boolean expires(Endpoints endpoints, String target) {
    try (var nodes = PlainTransport.sticky(endpoints)) {
      return nodes.send(
          Request.of("HEAD", target),
          Repetition.NEVER,
          _ -> false,
          response -> response.header("Kvorum-Ttl-Ms").isPresent());
    } catch (CallFailedException _) {
      return false; // the import has succeeded, also for a user who may not read
    }
  }
}
