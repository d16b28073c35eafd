package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.text.TtlText;
import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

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
    return parse(parameters, TtlText::parse, TtlText.FORM).orElse(OptionalLong.empty());
  }

  /** As {@link #of}, for a put, which may also keep the key's TTL. */
  public static PutTtl ofPut(QueryParameters parameters) {
    return parse(parameters, PutTtl::parse, TtlText.FORM_OF_PUT)
        .orElseGet(() -> PutTtl.of(OptionalLong.empty()));
  }

  private static <T> Optional<T> parse(
      QueryParameters parameters, Function<String, Optional<T>> parser, String form) {
    return parameters
        .text(PARAMETER)
        .map(text -> parser.apply(text).orElseThrow(() -> bad(text, form)));
  }

  private static Problem.ProblemException bad(String text, String form) {
    return QueryParameters.bad(
        PARAMETER, "takes %s, not '%s'.".formatted(form, QueryParameters.quoted(text)));
  }

  static Header header(long millis) {
    return HeaderValues.create(HEADER, Long.toString(millis));
  }
}
