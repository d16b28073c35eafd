package dev.kvorum.client;

import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Deletes a range, with one request after another until a node names no cursor. */
final class RangeDeletion {
  private RangeDeletion() {}

  private record Part(long deleted, Optional<String> cursor) {}

  static long run(KeyspaceCalls calls, Range range, LongConsumer progress, Option... options) {
    CallOptions checked =
        CallOptions.of("deleteAll", List.of(Option.Kind.TIMEOUT, Option.Kind.EXPLAIN), options);
    long deleted = 0;
    for (Optional<Range> rest = Optional.of(range); rest.isPresent(); ) {
      Part part = deletePart(calls, rest.get(), checked, deleted);
      deleted += part.deleted();
      progress.accept(deleted);
      rest = part.cursor().map(range::resume);
    }
    return deleted;
  }

  /** A lost request is not repeated: the repeat would delete keys that were written meanwhile. */
  private static Part deletePart(
      KeyspaceCalls calls, Range range, CallOptions options, long deletedBefore) {
    Request request = options.addTo(Request.of("DELETE", range.target(calls.keyspace())));
    try {
      return calls.fetch(
          calls.begin("deleteAll", true, options).with(RateLimitWait.ENDLESS.limitedBy(options)),
          range.isAll() ? request.withParameter("all=true") : request,
          Repetition.NEVER,
          RangeDeletion::read);
    } catch (KvorumException failed) {
      if (deletedBefore == 0) {
        throw failed;
      }
      // "Not done" would promise that nothing was changed.
      throw new OutcomeUnknownException(
          "deleteAll, which has deleted " + deletedBefore + " keys so far,", failed.failedCall());
    }
  }

  private static Part read(Response response) throws IOException {
    List<Part> parts = new ArrayList<>();
    JsonRows.read(
        response, row -> parts.add(new Part(row.number("deleted"), row.optional("cursor"))));
    return parts.get(0);
  }
}
