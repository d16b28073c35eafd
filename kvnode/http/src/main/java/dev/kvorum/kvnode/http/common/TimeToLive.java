package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.text.TtlText;
import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How long a key is to live, and how long it still does.
 *
 * <pre>{@code
 * curl -X PUT -d x 'http://127.0.0.1:8081/kv/default/session?ttl=30s'
 * curl -X PUT -d y 'http://127.0.0.1:8081/kv/default/session?ttl=keep'
 * curl -X PATCH 'http://127.0.0.1:8081/kv/default/session?ttl=30s'
 * }</pre>
 */
public final class TimeToLive {

  /** The rest of a key's life in a response; absent for a key that doesn't expire. */
  public static final HeaderName HEADER = HeaderNames.create("Kvorum-Ttl-Ms");

  private static final String PARAMETER = "ttl";

  private TimeToLive() {}

  /** The TTL that a request asks for, in milliseconds, 0 for ever; empty if it asks for none. */
  public static OptionalLong of(QueryParameters parameters) {
    return of(parameters, TtlText.FORM);
  }

  /** Whether a put asks that its key keeps its TTL. */
  public static boolean isKept(QueryParameters parameters) {
    return TtlText.KEEP.equals(parameters.text(PARAMETER).orElse(null));
  }

  /** As {@link #of}, for a put whose TTL is not {@link #isKept kept}. */
  public static OptionalLong ofPut(QueryParameters parameters) {
    return of(parameters, TtlText.FORM_OF_PUT);
  }

  private static OptionalLong of(QueryParameters parameters, String form) {
    Optional<String> text = parameters.text(PARAMETER);
    return text.isEmpty()
        ? OptionalLong.empty()
        : TtlText.parse(text.get())
            .orElseThrow(
                () ->
                    QueryParameters.bad(
                        PARAMETER,
                        "takes %s, not '%s'.".formatted(form, QueryParameters.quoted(text.get()))));
  }

  static Header header(long millis) {
    return HeaderValues.create(HEADER, Long.toString(millis));
  }
}
