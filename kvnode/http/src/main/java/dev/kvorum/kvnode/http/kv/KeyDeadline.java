package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.ServerRequestHeaders;
import java.util.OptionalLong;

/**
 * The end of a key's life as a client reads it, and names it in {@code ifDeadline}.
 *
 * <pre>{@code
 * curl -i -H 'Kvorum-Want-Deadline: true' http://127.0.0.1:8081/kv/default/session
 * Kvorum-Deadline: 1798864218000
 * Kvorum-Keeps-Ttl: true
 * }</pre>
 */
final class KeyDeadline {
  private static final HeaderName WANTED = HeaderNames.create("Kvorum-Want-Deadline");
  private static final HeaderName HEADER = HeaderNames.create("Kvorum-Deadline");
  private static final Header KEEPS_TTL = HeaderValues.create("Kvorum-Keeps-Ttl", "true");
  private static final String NONE = "none";

  private KeyDeadline() {}

  static boolean isWanted(ServerRequestHeaders headers) {
    return headers.contains(WANTED) && headers.get(WANTED).get().equalsIgnoreCase("true");
  }

  /** A client that gets {@link #KEEPS_TTL} relies on all nodes to take {@code ttl=keep}. */
  static HttpResponse.Whole addTo(HttpResponse.Whole response, Outcome.Found found, int level) {
    return withDeadline(
        level < FeatureLevel.KEPT_TTLS ? response : response.with(KEEPS_TTL), found);
  }

  private static HttpResponse.Whole withDeadline(HttpResponse.Whole response, Outcome.Found found) {
    if (found.ttlMillis().isEmpty()) {
      return response.with(HeaderValues.create(HEADER, NONE));
    }
    return found.deadlineMillis().isPresent()
        ? response.with(HeaderValues.create(HEADER, found.deadlineMillis().getAsLong()))
        : response;
  }

  /** Empty for a text that is no deadline. */
  static OptionalLong parse(String text) {
    if (text.equals(NONE)) {
      return OptionalLong.of(StoredValue.NEVER);
    }
    return text.matches("[0-9]{1,18}")
        ? OptionalLong.of(Long.parseLong(text))
        : OptionalLong.empty();
  }
}
