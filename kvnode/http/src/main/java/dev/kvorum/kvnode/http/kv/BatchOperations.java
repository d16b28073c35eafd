package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.InternalErrors;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.Preconditions;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import io.helidon.webserver.http.ServerRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Carries out lines of a batch; any thread.
 *
 * @param refusesLargeValues whether the client gets these alone, so that no other line waits for
 *     them
 */
record BatchOperations(
    KeyValueStore store,
    String keyspace,
    Optional<WriterRequest> writer,
    LockPatience patience,
    boolean refusesLargeValues,
    ServerRequest request) {

  /** The response to each line whose key is locked. */
  static final HttpResponse.Whole LOCKED = OutcomeResponses.of(new Outcome.Locked());

  private static final int SMALL_VALUE_BYTES_MAX = 64 << 10;

  private static final HttpResponse.Whole LARGE_VALUE =
      Problems.answer(
          ProblemType.BODY_TOO_LARGE,
          "The batch prefers small values, and this one is larger: get it alone.");

  /** Returns what a single request would be answered; throws nothing. */
  HttpResponse.Whole answer(BatchLine line, long deadlineNanos) {
    return answer(line, patience, deadlineNanos);
  }

  private HttpResponse.Whole answer(BatchLine line, LockPatience ofWrite, long deadlineNanos) {
    try {
      return switch (line) {
        case BatchLine.Write(var command, var preconditions) ->
            OutcomeResponses.ofWrite(
                ofWrite.during(
                    () ->
                        new ConditionalWrites(store::write)
                            .write(
                                keyspace,
                                command.with(writer.map(RequestId.class::cast)),
                                preconditions,
                                deadlineNanos)),
                command,
                preconditions);
        case BatchLine.Get _, BatchLine.Check _ -> response(line, read(line.key(), deadlineNanos));
        case BatchLine.Refused refused -> refused.response();
      };
    } catch (RuntimeException | Error e) {
      return failure(line, e);
    }
  }

  /** A read that may wait only briefly goes as a group of one key, which waits for no lock. */
  private Outcome.OfRead read(byte[] key, long deadlineNanos) {
    return patience == LockPatience.SHORT
            && !store.isLeaderless(keyspace)
            && groupOf(key).isPresent()
        ? store.readGroup(keyspace, ReadGroup.of(key), deadlineNanos).getFirst()
        : store.read(keyspace, key, Consistency.LINEARIZABLE, deadlineNanos);
  }

  /**
   * As {@link #answer}, for a line that has met a lock. If a read's time runs out, the lock is why.
   */
  HttpResponse.Whole answerWhenFree(BatchLine line, long untilNanos) {
    if (!line.isRead()) {
      return answer(line, untilNanos);
    }
    try {
      Outcome.OfRead outcome =
          store.read(keyspace, line.key(), Consistency.LINEARIZABLE, untilNanos);
      return outcome instanceof Outcome.NoLeader ? LOCKED : response(line, outcome);
    } catch (RuntimeException | Error e) {
      return failure(line, e);
    }
  }

  /** The group of a key, as {@link KeyValueStore#groupOf}. */
  OptionalLong groupOf(byte[] key) {
    return store.groupOf(keyspace, key);
  }

  /**
   * As {@link #answer}, but only a {@code LOCKED} group waits long for a lock. Of reads, the last
   * ones may get no response.
   */
  List<HttpResponse.Whole> answers(BatchGroup group, long deadlineNanos) {
    List<BatchLine> lines = group.lines();
    try {
      return switch (group.kind()) {
        case SINGLE -> List.of(answer(lines.getFirst(), LockPatience.SHORT, deadlineNanos));
        case LOCKED -> List.of(answerWhenFree(lines.getFirst(), deadlineNanos));
        case WRITES ->
            write(lines.stream().map(BatchLine.Write.class::cast).toList(), deadlineNanos);
        case READS -> read(lines, group.answerBytesMax(), deadlineNanos);
      };
    } catch (RuntimeException | Error e) {
      return Collections.nCopies(lines.size(), failure(lines.getFirst(), e));
    }
  }

  private List<HttpResponse.Whole> write(List<BatchLine.Write> writes, long deadlineNanos) {
    var group = new WriteGroup(writes.stream().map(BatchLine.Write::command).toList(), writer);
    List<Outcome.OfWrite> outcomes =
        LockPatience.SHORT.during(() -> store.writeGroup(keyspace, group, deadlineNanos));
    List<HttpResponse.Whole> responses = new ArrayList<>(writes.size());
    for (int i = 0; i < writes.size(); i++) {
      BatchLine.Write write = writes.get(i);
      responses.add(
          OutcomeResponses.ofWrite(outcomes.get(i), write.command(), write.preconditions()));
    }
    return responses;
  }

  private List<HttpResponse.Whole> read(List<BatchLine> reads, int bytesMax, long deadlineNanos) {
    var group = new ReadGroup(reads.stream().map(BatchLine::key).toList(), bytesMax);
    List<HttpResponse.Whole> responses = new ArrayList<>(reads.size());
    for (Outcome.OfRead outcome : store.readGroup(keyspace, group, deadlineNanos)) {
      responses.add(response(reads.get(responses.size()), outcome));
    }
    return responses;
  }

  private HttpResponse.Whole failure(BatchLine line, Throwable cause) {
    HttpResponse.Whole failure = InternalErrors.answer(cause, request);
    return line instanceof BatchLine.Write
        ? failure.with(OutcomeResponses.OUTCOME_UNKNOWN)
        : failure;
  }

  private HttpResponse.Whole response(BatchLine read, Outcome.OfRead outcome) {
    if (read instanceof BatchLine.Check) {
      return checked(outcome, read.preconditions());
    }
    HttpResponse.Whole response = OutcomeResponses.ofRead(outcome, read.preconditions());
    return refusesLargeValues && response.bytes() > SMALL_VALUE_BYTES_MAX ? LARGE_VALUE : response;
  }

  /** A write on the same condition would be refused exactly if this is. */
  private static HttpResponse.Whole checked(Outcome.OfRead outcome, Preconditions preconditions) {
    return switch (outcome) {
      case Outcome.Found found -> checked(OptionalLong.of(found.version()), preconditions);
      case Outcome.Missing _ -> checked(OptionalLong.empty(), preconditions);
      case Outcome.Refusal refusal -> OutcomeResponses.of(refusal);
    };
  }

  private static HttpResponse.Whole checked(OptionalLong version, Preconditions preconditions) {
    return preconditions.allow(version)
        ? OutcomeResponses.of(new Outcome.ConditionHeld(version))
        : OutcomeResponses.preconditionFailed(version, preconditions);
  }
}
