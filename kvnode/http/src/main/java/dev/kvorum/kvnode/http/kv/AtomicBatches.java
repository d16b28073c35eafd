package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.admission.WaitBudget;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.common.UnknownOutcomeException;
import dev.kvorum.kvnode.http.usage.RequestUsage;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Carries out all lines of a batch together, or none of them.
 *
 * <pre>{@code
 * printf '%s\n' '{"key":"{u7}/name","value":"Ada"}' '{"op":"check","key":"{u7}/lock","ifMatch":"*"}' |
 *   curl --data-binary @- 'http://127.0.0.1:8081/kv/default?atomic=true'
 * {"status":201,"etag":"\"9\""}
 * {"status":200,"etag":"\"7\""}
 * {"lines":2,"failed":0}
 * }</pre>
 */
final class AtomicBatches {

  /**
   * Such an answer needs no chunks. It stays a {@linkplain ValueMemory small value}, which is never
   * refused.
   */
  private static final int WHOLE_LINES_MAX = 32;

  private final KeyValueStore store;
  private final HttpLimits limits;
  private final SlowRequests slowRequests;

  /** For bodies, until they have their outcome. */
  private final ValueMemory bodies;

  private final AtomicAnswers answers;

  AtomicBatches(
      KeyValueStore store, HttpLimits limits, RequestMemory memory, SlowRequests slowRequests) {
    this.store = store;
    this.limits = limits;
    this.slowRequests = slowRequests;
    // The body, its lines, the command and the message.
    bodies = memory.phase("body-bytes", limits.requests().largeBytesMax(), 4);
    answers = new AtomicAnswers(store, limits, memory);
  }

  HttpResponse answer(
      String keyspace, QueryParameters queryParameters, ServerRequest request, Caller caller) {
    Optional<RequestId> requestId = RequestIds.of(queryParameters, request.headers());
    Duration timeout = RequestOptions.timeout(queryParameters, limits);
    LineFormat format = LineFormat.of(queryParameters);
    var rights = new BatchRights(caller, keyspace); // before the body, which may arrive slowly
    long readUntil = System.nanoTime() + WaitBudget.restNanos(timeout);
    try (var read =
        BodyReader.readValue(request, HttpLimits.ATOMIC_BATCH_BYTES_MAX, bodies, readUntil)) {
      var body = new BatchBody(read.value(), format);
      List<BatchLine> lines = body.parse(limits, Transaction.OPERATIONS_MAX);
      if (lines.isEmpty()) {
        return lines(List.of(), new Outcome.Committed(List.of()), format, () -> {});
      }
      rights.renew();
      for (int i = 0; i < lines.size(); i++) {
        if (rights.permitted(lines.get(i)) instanceof BatchLine.Refused refused) {
          Problem problem = refused.response().problem().orElseThrow();
          throw body.refusal(problem.type(), i, problem.detail());
        }
      }
      Transaction transaction = transaction(lines, requestId, body);
      // As for a single request, the time starts when the body has arrived.
      long began = System.nanoTime();
      HttpResponse response =
          write(keyspace, transaction, format, began + WaitBudget.restNanos(timeout));
      return slowRequests.check(request, keyspace, transaction.key(), began, response);
    }
  }

  private HttpResponse write(
      String keyspace, Transaction transaction, LineFormat format, long deadlineNanos) {
    AtomicAnswers.Reservation memory = answers.new Reservation();
    boolean isStreamed = false;
    try {
      Optional<HttpResponse> refusal = memory.reserve(keyspace, transaction, deadlineNanos);
      if (refusal.isPresent()) {
        return refusal.get();
      }
      Outcome outcome = commit(keyspace, transaction, deadlineNanos);
      List<HttpResponse.Whole> responses = responses(transaction.operations(), outcome);
      RequestUsage.current().transactionEnded(transaction, responses);
      if (!(outcome instanceof Outcome.OfTransaction judged)) {
        return OutcomeResponses.of(outcome);
      }
      if (judged instanceof Outcome.Committed
          && transaction.operationCount() <= WHOLE_LINES_MAX
          && !transaction.hasReads()) {
        return whole(lines(responses, judged, format, () -> {}));
      }
      isStreamed = memory.tryKeep(judged);
      return isStreamed
          ? lines(responses, judged, format, memory::close)
          : OutcomeResponses.of(
              judged instanceof Outcome.Committed && !transaction.isReadOnly()
                  ? new Outcome.Unknown()
                  : new Outcome.Busy(Limit.REQUEST_MEMORY));
    } finally {
      if (!isStreamed) {
        memory.close();
      }
    }
  }

  private Outcome commit(String keyspace, Transaction transaction, long deadlineNanos) {
    try {
      return store.write(keyspace, transaction, deadlineNanos);
    } catch (RuntimeException | Error e) {
      throw new UnknownOutcomeException(e);
    }
  }

  private static List<HttpResponse.Whole> responses(
      List<Transaction.Op> operations, Outcome outcome) {
    List<HttpResponse.Whole> responses = new ArrayList<>(operations.size());
    for (int i = 0; i < operations.size(); i++) {
      Outcome own =
          outcome instanceof Outcome.OfTransaction judged ? judged.operations().get(i) : outcome;
      responses.add(OutcomeResponses.ofOperation(own, operations.get(i)));
    }
    return responses;
  }

  private static HttpResponse whole(HttpResponse.Streamed response) {
    var out = new ByteArrayOutputStream();
    try {
      response.body().writeTo(out);
    } catch (IOException e) {
      throw new UnknownOutcomeException(e);
    }
    return new HttpResponse.Whole(response.status(), response.headers(), out.toByteArray());
  }

  private static HttpResponse.Streamed lines(
      List<HttpResponse.Whole> responses,
      Outcome.OfTransaction judged,
      LineFormat format,
      Runnable written) {
    Status status =
        judged instanceof Outcome.Committed ? Status.OK_200 : Status.PRECONDITION_FAILED_412;
    return new HttpResponse.Streamed(
        status,
        List.of(format.contentType(), CacheControl.NO_CACHE),
        out -> {
          try {
            var lines = new BatchResponses(out, format);
            for (HttpResponse.Whole response : responses) {
              lines.write(response);
            }
            lines.end();
          } finally {
            written.run();
          }
        });
  }

  private static Transaction transaction(
      List<BatchLine> lines, Optional<RequestId> requestId, BatchBody body) {
    List<Transaction.Op> operations = new ArrayList<>();
    for (BatchLine line : lines) {
      operations.add(operation(line, operations.size(), body));
    }
    try {
      return new Transaction(operations, requestId);
    } catch (Transaction.WrittenTwiceException e) {
      throw bad(body, e.operation(), "An earlier line writes the same key: write it once.");
    }
  }

  private static Transaction.Op operation(BatchLine line, int index, BatchBody body) {
    if (line.preconditions().needsSeveralTries()) {
      throw bad(
          body, index, "With atomic=true, ifMatch takes one ETag or *, and ifNoneMatch takes *.");
    }
    return switch (line) {
      case BatchLine.Write write -> write.command();
      case BatchLine.Get get when get.preconditions().areGiven() ->
          throw bad(
              body, index, "With atomic=true a get takes no condition: write a check beside it.");
      case BatchLine.Get(byte[] key, var _) -> new Transaction.Get(key);
      case BatchLine.Check(byte[] key, var preconditions) ->
          new Transaction.Check(key, preconditions.shardCondition());
      case BatchLine.Refused _ -> throw new IllegalArgumentException("a refused line");
    };
  }

  private static Problem.ProblemException bad(BatchBody body, int index, String what) {
    return body.refusal(ProblemType.BAD_BODY, index, what);
  }
}
