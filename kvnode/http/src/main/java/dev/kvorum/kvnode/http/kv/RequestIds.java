package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.IdempotencyHeader;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import io.helidon.http.ServerRequestHeaders;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;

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
  private static final String LAST_OF_ID = "AQgw";

  private static final int ID_CHARS = 22;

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
    if (text.length() < ID_CHARS + 2
        || LAST_OF_ID.indexOf(text.charAt(ID_CHARS - 1)) < 0
        || text.charAt(ID_CHARS) != '.'
        || text.charAt(ID_CHARS + 1) < '1'
        || text.chars().anyMatch(each -> each > 'z')) {
      throw malformed(text);
    }
    try {
      ByteBuffer id = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.substring(0, ID_CHARS)));
      long sequence = Long.parseLong(text, ID_CHARS + 1, text.length(), 10);
      return new WriterRequest(new WriterId(id.getLong(), id.getLong()), sequence);
    } catch (IllegalArgumentException _) {
      throw malformed(text);
    }
  }

  private static RuntimeException malformed(String text) {
    return QueryParameters.bad(
        WRITER,
        ("takes ID.N, as in q0Zx3vJ8TnOe5kqLw2HdYA.1, not '%s'. ID is 16 random bytes in base64url:"
                + " 22 characters, the last one A, Q, g or w. N is a number from 1 to %d.")
            .formatted(QueryParameters.quoted(text), Long.MAX_VALUE));
  }
}
