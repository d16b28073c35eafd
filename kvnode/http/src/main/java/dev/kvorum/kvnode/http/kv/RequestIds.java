package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.IdempotencyHeader;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.shard.machine.RequestId;
import dev.kvorum.kvnode.shard.machine.WriterId;
import dev.kvorum.kvnode.shard.machine.WriterRequest;
import dev.kvorum.kvnode.text.Base64Text;
import io.helidon.http.ServerRequestHeaders;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads what makes a write safe to repeat: the parameter {@code writer}, or an {@code
 * Idempotency-Key}.
 *
 * <pre>{@code
 * curl -X PUT -d paid 'http://127.0.0.1:8081/kv/default/orders/17?writer=q0Zx3vJ8TnOe5kqLw2HdYA.1'
 * }</pre>
 */
final class RequestIds {

  static final String WRITER = "writer";

  /**
   * The last character of an id has two bits. If its other four were ignored, two ids that differ
   * only there would be one writer.
   */
  private static final Pattern FORM = Pattern.compile("([A-Za-z0-9_-]{21}[AQgw])\\.([1-9][0-9]*)");

  private RequestIds() {}

  static Optional<RequestId> of(QueryParameters parameters, ServerRequestHeaders headers) {
    if (parameters.has(WRITER) && IdempotencyHeader.isIn(headers)) {
      throw QueryParameters.bad(WRITER, "is given beside an Idempotency-Key: give one of them.");
    }
    return writer(parameters).map(RequestId.class::cast).or(() -> IdempotencyHeader.of(headers));
  }

  static Optional<WriterRequest> writer(QueryParameters parameters) {
    return parameters.text(WRITER).map(RequestIds::parse);
  }

  private static WriterRequest parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw malformed(text);
    }
    long sequence = Increment.number(parts.group(2)).orElseThrow(() -> malformed(text));
    ByteBuffer id = ByteBuffer.wrap(Base64Text.bytes(parts.group(1)));
    return new WriterRequest(new WriterId(id.getLong(), id.getLong()), sequence);
  }

  private static RuntimeException malformed(String text) {
    return QueryParameters.bad(
        WRITER,
        ("takes ID.N, as in q0Zx3vJ8TnOe5kqLw2HdYA.1, not '%s'. ID is 16 random bytes in base64url:"
                + " 22 characters, the last one A, Q, g or w. N is a number from 1 to %d.")
            .formatted(QueryParameters.quoted(text), Long.MAX_VALUE));
  }
}
