package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import io.helidon.http.Status;

/** What a handler returns: the route's record {@code A} with a status, or a problem. */
@SuppressWarnings("UnusedTypeParameter") // it ties a handler to its route
record Answer<A>(HttpResponse response) {
  static <A extends Record> Answer<A> ok(A value) {
    return of(Status.OK_200, value);
  }

  static <A extends Record> Answer<A> of(Status status, A value) {
    return new Answer<>(Json.answer(status, AdminJson.write(value)));
  }

  static Answer<Void> noContent() {
    return new Answer<>(HttpResponse.empty(Status.NO_CONTENT_204, CacheControl.NO_CACHE));
  }

  static <A> Answer<A> problem(ProblemType type, String detail) {
    return new Answer<>(Problems.answer(type, detail));
  }

  static <A> Answer<A> problem(Problem problem) {
    return new Answer<>(Problems.answer(problem));
  }

  static <A> Answer<A> refused(Outcome outcome) {
    return new Answer<>(OutcomeResponses.of(outcome));
  }
}
