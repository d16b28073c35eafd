package dev.kvorum.kvnode.http.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.admission.WaitBudget;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.IdempotencyHeader;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.UnknownOutcomeException;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.RangeDeletion;
import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Deletes ranges of keys.
 *
 * <pre>{@code
 * curl -X DELETE 'http://127.0.0.1:8081/kv/default?prefix=tmp/'
 * {"deleted":1200}
 * }</pre>
 */
final class RangeDeletionService {

  private static final int PAGE_ROWS_MAX = 2048;

  /** Two pages, the commands and messages for one of them, and their threads. */
  private static final int DELETION_BYTES = 2 << 20;

  /** Without that memory a deletion has short pages, which fit into the smallest node's reserve. */
  private static final int SHORT_PAGE_ROWS_MAX = 32;

  private static final int SHORT_DELETION_BYTES = 128 << 10;

  private static final HttpResponse.Whole UNKNOWN =
      Problems.answer(
              ProblemType.OUTCOME_UNKNOWN,
              "Some deletions were not confirmed in time, and a part of the range may be deleted."
                  + " Send the same request again to delete the rest.")
          .with(OutcomeResponses.OUTCOME_UNKNOWN);

  private final HttpLimits limits;
  private final ValueMemory deletions;
  private final KeyValueStore store;

  RangeDeletionService(KeyValueStore store, HttpLimits limits, RequestMemory memory) {
    this.limits = limits;
    deletions = memory.phase("deletion-bytes", limits.requests().largeBytesMax(), 1);
    this.store = store;
  }

  HttpResponse answer(String keyspace, ServerRequest request, Caller caller) {
    DeletionParameters parameters =
        DeletionParameters.of(keyspace, request.prologue(), limits, caller);
    if (request.headers().contains(HeaderNames.IF_MATCH)
        || request.headers().contains(HeaderNames.IF_NONE_MATCH)
        || IdempotencyHeader.isIn(request.headers())) {
      return Problems.answer(
          ProblemType.BAD_HEADER,
          "The deletion of a range takes no If-Match, If-None-Match or Idempotency-Key: it is not"
              + " atomic. Delete single keys, or send an atomic batch.");
    }
    BodyReader.discard(request, limits.valueBytesMax());
    long deadlineNanos = System.nanoTime() + WaitBudget.restNanos(parameters.timeout());
    boolean hasRoom = deletions.tryReserve(DELETION_BYTES);
    if (!hasRoom && !deletions.reserve(SHORT_DELETION_BYTES, deadlineNanos)) {
      return Problems.busy(Limit.REQUEST_MEMORY);
    }
    try {
      BooleanSupplier mayGoOn =
          () -> caller.stillHas(now -> now.mayDelete(keyspace, parameters.rest()));
      var deletion =
          new RangeDeletion(
              store,
              store::scan,
              mayGoOn,
              task ->
                  Thread.ofVirtual().name("kvorum-range-deletion").start(Requester.inherit(task)),
              Clock.SYSTEM,
              hasRoom ? PAGE_ROWS_MAX : SHORT_PAGE_ROWS_MAX);
      RangeDeletion.Result result = deletion.run(keyspace, parameters.rest(), deadlineNanos);
      return result instanceof RangeDeletion.Refused && !mayGoOn.getAsBoolean()
          ? Problems.answer(
              ProblemType.FORBIDDEN, "The credential or its right has ended during the request.")
          : response(keyspace, result);
    } catch (RuntimeException | Error e) {
      throw new UnknownOutcomeException(e);
    } finally {
      deletions.release(hasRoom ? DELETION_BYTES : SHORT_DELETION_BYTES);
    }
  }

  private static HttpResponse response(String keyspace, RangeDeletion.Result result) {
    return switch (result) {
      case RangeDeletion.Deleted(long keys, Optional<KeyRange> rest) -> {
        ObjectNode body = Json.object().put("deleted", keys);
        rest.ifPresent(
            range -> body.put("cursor", DeletionParameters.cursor(range).text(keyspace)));
        yield Json.answer(Status.OK_200, body);
      }
      case RangeDeletion.Refused(Outcome.Refusal why) -> OutcomeResponses.of(why);
      case RangeDeletion.Unknown() -> UNKNOWN;
    };
  }
}
