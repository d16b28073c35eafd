package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.ServerRequestHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Reads {@code Idempotency-Key}, with which a client may safely retry a write.
 *
 * <pre>{@code
 * curl -X PUT -H 'Idempotency-Key: order-17' -d paid http://127.0.0.1:8081/kv/default/orders/17
 * }</pre>
 */
public final class IdempotencyHeader {

  private static final HeaderName NAME = HeaderNames.create("Idempotency-Key");

  private IdempotencyHeader() {}

  public static boolean isIn(ServerRequestHeaders headers) {
    return headers.contains(NAME);
  }

  public static Optional<RequestId> of(ServerRequestHeaders headers) {
    if (!isIn(headers)) {
      return Optional.empty();
    }
    List<String> values = headers.get(NAME).allValues();
    String value = values.getFirst();
    // Helidon decodes each byte outside ASCII as U+FFFD: two different keys would become equal.
    boolean printable = value.chars().allMatch(c -> c > ' ' && c < 127);
    if (values.size() != 1
        || value.isEmpty()
        || value.length() > IdempotencyKey.BYTES_MAX
        || !printable) {
      throw Problem.of(
              ProblemType.BAD_HEADER,
              "Idempotency-Key takes one value of 1 to "
                  + IdempotencyKey.BYTES_MAX
                  + " printable ASCII characters.")
          .asException();
    }
    return Optional.of(new IdempotencyKey(value.getBytes(StandardCharsets.US_ASCII)));
  }
}
