package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.StartedOperation;
import dev.kvorum.client.admin.StopPermit;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Maps the outcome of an operator's request to an HTTP response. */
final class AdminRequestResponses {

  private AdminRequestResponses() {}

  /**
   * @param done renders the state when the request is already fulfilled
   * @param unknown the problem when the named resource doesn't exist
   */
  static <A extends Record> Answer<A> of(
      AdminRequestOutcome adminRequestOutcome,
      Function<ClusterState, A> done,
      ProblemType unknown) {
    return switch (adminRequestOutcome) {
      case AdminRequestOutcome.Done(ClusterState state) -> Answer.ok(done.apply(state));
      case AdminRequestOutcome.Created(ClusterState state) ->
          Answer.of(Status.CREATED_201, done.apply(state));
      case AdminRequestOutcome.Accepted(ClusterState state) ->
          Answer.of(Status.ACCEPTED_202, done.apply(state));
      case AdminRequestOutcome.Begun(long operation) -> new Answer<>(begun(Labels.id(operation)));
      case AdminRequestOutcome.Permitted(long untilMillis) ->
          new Answer<>(permitted(untilMillis).response());
      case AdminRequestOutcome.Unsafe(List<String> reasons) -> unsafe(reasons);
      case AdminRequestOutcome.Refused(RequestRefusal why) -> Answer.problem(problem(why, unknown));
      case AdminRequestOutcome.NotSeen _ ->
          unknown(
              "The request is committed, but this node has not received the result yet. GET"
                  + " /admin/cluster shows it, here or on another node. It is safe to send the"
                  + " request again.");
      case AdminRequestOutcome.NotCommitted(Outcome.OfWrite how) -> notCommitted(how);
    };
  }

  /** For a stop permit, which is granted or refused with reasons. */
  static Answer<StopPermit> ofStop(AdminRequestOutcome adminRequestOutcome) {
    return switch (adminRequestOutcome) {
      case AdminRequestOutcome.Permitted(long untilMillis) -> permitted(untilMillis);
      case AdminRequestOutcome.Unsafe(List<String> reasons) -> unsafe(reasons);
      case AdminRequestOutcome.Refused(RequestRefusal why) -> unsafe(List.of(why.why()));
      case AdminRequestOutcome.NotSeen _ ->
          unsafe(List.of("shard 0: this node did not learn in time that the permit was committed"));
      case AdminRequestOutcome.NotCommitted _,
          AdminRequestOutcome.Done _,
          AdminRequestOutcome.Created _,
          AdminRequestOutcome.Accepted _,
          AdminRequestOutcome.Begun _ ->
          unsafe(List.of("shard 0: the permit could not be committed there"));
    };
  }

  static <A> Answer<A> unsafe(List<String> reasons) {
    Map<String, Object> more = new LinkedHashMap<>(); // in this order on the wire
    more.put("safe", false);
    more.put("reasons", reasons);
    return Answer.problem(
        new Problem(
            ProblemType.NOT_SAFE_TO_STOP,
            "Without this node a shard could lose its majority: ask again when the reasons are"
                + " gone.",
            more));
  }

  static Problem problem(RequestRefusal why, ProblemType unknown) {
    ProblemType type =
        switch (why.kind()) {
          case UNKNOWN -> unknown;
          case INVALID -> ProblemType.BAD_BODY;
          case CONFLICT -> ProblemType.CHANGE_REFUSED;
          case PRECONDITION -> ProblemType.PRECONDITION_FAILED;
          case UNAVAILABLE -> ProblemType.NO_LEADER;
        };
    return Problem.of(type, sentence(why.why()));
  }

  private static HttpResponse begun(String operation) {
    return Answer.of(Status.ACCEPTED_202, new StartedOperation(Optional.of(operation)))
        .response()
        .with(
            HeaderValues.create(
                HeaderNames.LOCATION, AdminRoutes.OPERATION.of(operation).http().target()));
  }

  private static Answer<StopPermit> permitted(long untilMillis) {
    return Answer.ok(new StopPermit(true, List.of(), Optional.of(untilMillis)));
  }

  static <A> Answer<A> notCommitted(Outcome.OfWrite how) {
    return switch (how) {
      case Outcome.NoLeader _ ->
          Answer.problem(
              ProblemType.NO_LEADER,
              "Nothing was done. Shard 0, which keeps the cluster's map, has no leader, or none"
                  + " that a majority confirmed: send the request again.");
      case Outcome.Unknown _ ->
          unknown(
              "It was proposed and not confirmed in time: it may be carried out now, later or"
                  + " never. GET /admin/cluster shows whether it was. It is safe to send the"
                  + " request again.");
      default -> Answer.refused(how);
    };
  }

  static <A> Answer<A> unknown(String detail) {
    return new Answer<>(
        Problems.answer(ProblemType.OUTCOME_UNKNOWN, detail)
            .with(OutcomeResponses.OUTCOME_UNKNOWN));
  }

  static String sentence(String words) {
    return Character.toUpperCase(words.charAt(0)) + words.substring(1) + ".";
  }
}
