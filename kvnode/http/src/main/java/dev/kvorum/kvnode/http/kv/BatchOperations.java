package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.InternalErrors;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.Preconditions;
import dev.kvorum.kvnode.shard.machine.Consistency;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.RequestId;
import dev.kvorum.kvnode.shard.machine.WriteGroup;
import dev.kvorum.kvnode.shard.machine.WriterRequest;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import io.helidon.webserver.http.ServerRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Carries out single lines of a batch; any thread. */
record BatchOperations(
    KeyValueStore store, String keyspace, Optional<WriterRequest> writer, ServerRequest request) {

  /** Returns what a single request would be answered; throws nothing. */
  HttpResponse.Whole answer(BatchLine line, long deadlineNanos) {
    try {
      return switch (line) {
        case BatchLine.Write(var command, var preconditions) ->
            OutcomeResponses.ofWrite(
                new ConditionalWrites(store::write)
                    .write(
                        keyspace,
                        command.with(writer.map(RequestId.class::cast)),
                        preconditions,
                        deadlineNanos),
                command,
                preconditions);
        case BatchLine.Get(byte[] key, var preconditions) ->
            OutcomeResponses.ofRead(read(key, deadlineNanos), preconditions);
        case BatchLine.Check(byte[] key, var preconditions) ->
            checked(read(key, deadlineNanos), preconditions);
        case BatchLine.Refused refused -> refused.response();
      };
    } catch (RuntimeException | Error e) {
      HttpResponse.Whole failure = InternalErrors.answer(e, request);
      return line instanceof BatchLine.Write
          ? failure.with(OutcomeResponses.OUTCOME_UNKNOWN)
          : failure;
    }
  }

  /** The group of a key, as {@link KeyValueStore#groupOf}. */
  OptionalLong groupOf(byte[] key) {
    return store.groupOf(keyspace, key);
  }

  /** As {@link #answer}, for writes of one group. */
  List<HttpResponse.Whole> answers(List<BatchLine.Write> writes, long deadlineNanos) {
    try {
      var group = new WriteGroup(writes.stream().map(BatchLine.Write::command).toList(), writer);
      List<Outcome.OfWrite> outcomes = store.writeGroup(keyspace, group, deadlineNanos);
      List<HttpResponse.Whole> responses = new ArrayList<>(writes.size());
      for (int i = 0; i < writes.size(); i++) {
        BatchLine.Write write = writes.get(i);
        responses.add(
            OutcomeResponses.ofWrite(outcomes.get(i), write.command(), write.preconditions()));
      }
      return responses;
    } catch (RuntimeException | Error e) {
      return Collections.nCopies(
          writes.size(), InternalErrors.answer(e, request).with(OutcomeResponses.OUTCOME_UNKNOWN));
    }
  }

  private Outcome.OfRead read(byte[] key, long deadlineNanos) {
    return store.read(keyspace, key, Consistency.LINEARIZABLE, deadlineNanos);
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
