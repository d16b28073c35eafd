package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ResourceId;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.KeyspaceRequests;
import dev.kvorum.kvnode.control.StandbyRequests;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.status.NameState;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.text.PrintableText;
import io.helidon.http.Status;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Answers the copier of a standby, in the source's cluster and in the standby's, on any node. */
record CopierService(ClusterControl cluster, RowBodies bodies) {
  /** For the positions of as many shards as a keyspace may have. */
  private static final int BODY_BYTES_MAX = 64 << 10;

  private static final int CAUSE_CHARS_MAX = 200;

  void bind(AdminRouter router) {
    router.on(
        AdminRoutes.NAME_STATE,
        call -> nameState(ClusterService.requireMember(cluster.state()), call.name()));
    router.on(AdminRoutes.COPIER_COMMAND, this::commit);
    router.on(AdminRoutes.BEGIN_STANDBY, this::begin);
    router.on(AdminRoutes.SETTLE_ROUND, this::settle);
    router.on(AdminRoutes.STAGE_ROWS, this::stage);
  }

  private Answer<JsonNode> nameState(ClusterState state, String name) {
    return new Answer<>(
        Json.answer(
            Status.OK_200, MetaJson.encode(NameState.of(state, name, cluster.checkedMillis()))));
  }

  private Answer<JsonNode> commit(AdminCall call) {
    CopierCommand command = body(call, CopierCommand.class);
    switch (command) {
      case CopierCommand.OpenRound _,
          CopierCommand.CommitRound _,
          CopierCommand.Report _,
          CopierCommand.FailSwitch _ ->
          call.audit().markUnchanged();
      case CopierCommand.Pause _, CopierCommand.Resume _, CopierCommand.Retire _ ->
          call.audit().add(command.toString());
    }
    return answer(cluster.standbys().commit(command), state -> nameState(state, call.name()));
  }

  private Answer<ResourceId> begin(AdminCall call) {
    StandbyRequests.Plan plan = body(call, StandbyRequests.Plan.class);
    call.audit().add(plan.toString());
    ClusterService.requireMember(cluster.state());
    KeyspaceRequests.Made made = cluster.standbys().begin(plan);
    return AdminRequestResponses.of(
        made.outcome(),
        _ -> new ResourceId(Labels.id(made.keyspace())),
        ProblemType.KEYSPACE_NOT_FOUND);
  }

  private Answer<JsonNode> settle(AdminCall call) {
    AdminRequestOutcome outcome =
        cluster.standbys().settle(standby(call), CutService.number(call.query(), "round"));
    boolean isDone = outcome instanceof AdminRequestOutcome.Done;
    return answer(
        outcome, _ -> new Answer<>(Json.answer(Status.OK_200, Json.object().put("done", isDone))));
  }

  private Answer<Void> stage(AdminCall call) {
    long standby = standby(call);
    long round = CutService.number(call.query(), "round");
    Optional<HashRange> recordsOf =
        call.query().has("from") ? Optional.of(range(call.query())) : Optional.empty();
    return bodies.read(
        call.request(),
        rows ->
            answer(
                recordsOf.isPresent()
                    ? remember(standby, round, recordsOf.get(), rows)
                    : cluster.standbys().stage(standby, round, checked(rows)),
                _ -> Answer.noContent()));
  }

  private AdminRequestOutcome remember(
      long standby, long round, HashRange source, List<BackupRow> records) {
    try {
      return cluster.standbys().remember(standby, round, source, records);
    } catch (IllegalArgumentException e) {
      throw JsonRequestBody.bad("The body has no records of retries: " + e.getMessage() + ".");
    }
  }

  private List<BackupRow> checked(List<BackupRow> rows) {
    if (!rows.stream()
        .allMatch(row -> bodies.fits(row) && row.version() >= 0 && row.expiresAtMillis() >= 0)) {
      throw JsonRequestBody.bad(
          "A row has an empty or too long key, a too large value, a negative version, or an end before 1970.");
    }
    return rows;
  }

  private static HashRange range(QueryParameters query) {
    long from = CutService.number(query, "from");
    long to = CutService.number(query, "to");
    if (from < 0 || from >= to || to > HashRange.END) {
      throw QueryParameters.bad("to", "takes a hash above that in from.");
    }
    return new HashRange(from, to);
  }

  private long standby(AdminCall call) {
    call.audit().markUnchanged();
    ClusterService.requireMember(cluster.state());
    return Long.parseLong(call.name());
  }

  private static <T> T body(AdminCall call, Class<T> type) {
    try {
      return MetaJson.decode(BodyReader.read(call.request(), BODY_BYTES_MAX), type);
    } catch (IllegalArgumentException e) {
      // A record's own check says what is wrong. The parser's message around it would be cut off.
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      throw JsonRequestBody.bad(
          "The body is not as 'kv standby follow' of this version sends it: "
              + PrintableText.of(String.valueOf(cause.getMessage()), CAUSE_CHARS_MAX));
    }
  }

  private static <A> Answer<A> answer(
      AdminRequestOutcome outcome, Function<ClusterState, Answer<A>> success) {
    return switch (outcome) {
      case AdminRequestOutcome.Done(ClusterState state) -> success.apply(state);
      case AdminRequestOutcome.Accepted(ClusterState state) -> success.apply(state);
      default ->
          new Answer<>(
              AdminRequestResponses.of(
                      outcome,
                      state -> new ResourceId(state.clusterId().toString()),
                      ProblemType.KEYSPACE_NOT_FOUND)
                  .response());
    };
  }
}
