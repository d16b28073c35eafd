package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.KeyspaceList;
import dev.kvorum.client.admin.ReshardPlan;
import dev.kvorum.client.admin.ResourceId;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.KeyspaceRequests;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.balance.ReshardForecast;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Lists, makes, changes and drops keyspaces, on any node. */
final class KeyspaceService {
  private static final Duration KEPT_MAX = Duration.ofDays(30);
  private static final int SHARDS = 1;

  /** Leaderless shards are never split. */
  private static final int LEADERLESS_SHARDS = 16;

  private final ClusterControl cluster;

  KeyspaceService(ClusterControl cluster) {
    this.cluster = cluster;
  }

  void bind(AdminRouter router) {
    router.on(
        AdminRoutes.KEYSPACES,
        _ -> Answer.ok(new KeyspaceList(KeyspaceJson.all(state(), cluster.clusterView()))));
    router.on(AdminRoutes.KEYSPACE, call -> show(call.name()));
    router.on(AdminRoutes.RESHARD_PLAN, call -> reshardPlan(call.name(), call.query()));
    router.on(AdminRoutes.PUT_KEYSPACE, call -> put(call.name(), call.request(), call.audit()));
    router.on(AdminRoutes.DROP_KEYSPACE, call -> drop(call.name(), call.query(), call.audit()));
    router.on(AdminRoutes.UNDROP_KEYSPACE, call -> undrop(call.name(), call.query()));
  }

  private Answer<KeyspaceInfo> show(String name) {
    ClusterState state = state();
    return Answer.ok(KeyspaceJson.withSize(known(state, name), state, cluster.clusterView()));
  }

  private Answer<ReshardPlan> reshardPlan(String name, QueryParameters parameters) {
    ClusterState state = state();
    String keyspace = known(state, name).name();
    int shards =
        parameters
            .text("shards")
            .filter(text -> text.matches("[0-9]{1,9}"))
            .map(Integer::parseInt)
            .orElseThrow(() -> QueryParameters.bad("shards", "takes the wanted number, as 8."));
    Optional<RequestRefusal> refusal = cluster.shards().reshardRefusal(state, keyspace, shards);
    if (refusal.isPresent()) {
      return Answer.problem(
          AdminRequestResponses.problem(refusal.get(), ProblemType.KEYSPACE_NOT_FOUND));
    }
    var forecast = ReshardForecast.of(state, keyspace, shards);
    return Answer.ok(
        new ReshardPlan(forecast.splits(), forecast.merges(), forecast.shardsAtMost()));
  }

  private Answer<KeyspaceInfo> put(String name, ServerRequest request, AuditEntry audit) {
    boolean onlyMakes = isStar(request, HeaderNames.IF_NONE_MATCH);
    boolean onlyChanges = isStar(request, HeaderNames.IF_MATCH);
    KeyspaceBody body = KeyspaceBody.of(request);

    if (body.readOnly().orElse(false) && state().level() < FeatureLevel.READ_ONLY) {
      return Answer.refused(new Outcome.FeatureNotEnabled());
    }
    Optional<Keyspace> before = state().keyspaceByNameOrId(name);
    Answer<KeyspaceInfo> response = put(name, body, onlyMakes, onlyChanges);
    ClusterState now = state();
    Optional<Keyspace> after = now.keyspaceByNameOrId(name);
    after.ifPresent(keyspace -> audit.add(KeyspaceJson.of(keyspace, now, Optional.empty())));
    if (!after.equals(before)) {
      audit.markChanged();
    }
    return response;
  }

  private Answer<KeyspaceInfo> put(
      String name, KeyspaceBody body, boolean onlyMakes, boolean onlyChanges) {
    ClusterState state = state();
    Optional<Keyspace> existing = state.keyspaceByNameOrId(name);
    if (existing.isPresent() && onlyMakes) {
      return Answer.problem(
          ProblemType.PRECONDITION_FAILED, "There is a keyspace " + name + " already.");
    }
    if (existing.isEmpty() && onlyChanges) {
      return Answer.problem(unknown(state, name));
    }
    if (existing.isPresent()) {
      return change(existing.get(), body);
    }
    if (!Keyspace.isName(name)) {
      return Answer.problem(ProblemType.BAD_PARAMETER, "A keyspace's name " + Keyspace.NAME_FORM);
    }
    if (body.mode().equals(Optional.of(KeyspaceMode.LEADERLESS)) && hasRaftSettings(body)) {
      return Answer.refused(new Outcome.NeedsRaft(name));
    }
    checkHasHistory(body, 0);
    AdminRequestOutcome made = cluster.keyspaces().create(name, plan(state, body));
    if (body.logWrites().orElse(false)) {
      made = andThen(made, name, id -> cluster.keyspaces().setLogWrites(id, true));
    }
    if (body.readOnly().orElse(false)) {
      made = andThen(made, name, id -> cluster.keyspaces().setReadOnly(id, true));
    }
    return made instanceof AdminRequestOutcome.Refused
            && state().keyspaceByNameOrId(name).isPresent()
        ? put(name, body, onlyMakes, onlyChanges) // somebody else was faster
        : answer(made, name);
  }

  /** Changes a keyspace, if it was made. */
  private AdminRequestOutcome andThen(
      AdminRequestOutcome made, String name, LongFunction<AdminRequestOutcome> change) {
    boolean serves = made instanceof AdminRequestOutcome.Created;
    if (!serves && !(made instanceof AdminRequestOutcome.Accepted)) {
      return made;
    }
    return switch (change.apply(known(state(), name).id())) {
      case AdminRequestOutcome.Done(ClusterState now) ->
          serves ? new AdminRequestOutcome.Created(now) : new AdminRequestOutcome.Accepted(now);
      case AdminRequestOutcome.Accepted accepted -> accepted;
      // A refusal would say that nothing was done.
      default -> new AdminRequestOutcome.NotCommitted(new Outcome.Unknown());
    };
  }

  private static boolean isStar(ServerRequest request, HeaderName header) {
    Optional<String> value = request.headers().first(header);
    if (value.isPresent() && !value.get().equals("*")) {
      throw Problem.of(
              ProblemType.BAD_HEADER,
              header.defaultCase() + " takes * here: keyspaces have no ETag.")
          .asException();
    }
    return value.isPresent();
  }

  /** Members that are left out get the values of {@code default}, or none. */
  static KeyspaceRequests.Plan plan(ClusterState state, KeyspaceBody body) {
    Keyspace first = state.keyspace(ClusterState.DEFAULT_KEYSPACE).orElseThrow();
    KeyspaceMode mode = body.mode().orElse(KeyspaceMode.RAFT);
    body.checkHistoryFits(body.engine().orElse(first.engine()));
    return new KeyspaceRequests.Plan(
        body.engine().orElse(first.engine()),
        body.replicationFactor().orElse(first.replicationFactor()),
        body.shards().orElse(mode == KeyspaceMode.RAFT ? SHARDS : LEADERLESS_SHARDS),
        body.defaultTtlMillis().orElse(0),
        body.historyMillis().orElse(0),
        body.historyKeeps().orElse(HistoryKeeps.KEYS),
        body.quotaBytes().orElse(0),
        mode);
  }

  private Answer<KeyspaceInfo> change(Keyspace keyspace, KeyspaceBody body) {
    EngineKind engine = body.engine().orElse(keyspace.engine());
    if (engine != keyspace.engine() || body.mode().orElse(keyspace.mode()) != keyspace.mode()) {
      return Answer.problem(
          ProblemType.CHANGE_REFUSED,
          "Engine and mode of a keyspace can't change. 'kv keyspaces copy' makes a copy on another engine."
              + " For another mode, make another keyspace, and copy by 'kv export' and 'kv import'.");
    }
    if (keyspace.isLeaderless() && hasRaftSettings(body)) {
      return Answer.refused(new Outcome.NeedsRaft(keyspace.name()));
    }
    body.checkHistoryFits(engine);
    checkHasHistory(body, keyspace.settings().historyMillis());
    List<Supplier<AdminRequestOutcome>> changes = new ArrayList<>();
    // First, as it may be refused where the others aren't.
    body.replicationFactor().stream()
        .filter(replicas -> replicas != keyspace.replicationFactor() || mayHaveChanged(keyspace))
        .forEach(
            replicas ->
                changes.add(
                    () -> cluster.keyspaces().setReplicationFactor(keyspace.id(), replicas)));
    body.historyKeeps()
        .ifPresent(
            keeps -> changes.add(() -> cluster.keyspaces().setHistoryKeeps(keyspace.id(), keeps)));
    body.logWrites()
        .ifPresent(
            logs -> changes.add(() -> cluster.keyspaces().setLogWrites(keyspace.id(), logs)));
    body.readOnly()
        .filter(_ -> state().level() >= FeatureLevel.READ_ONLY)
        .ifPresent(
            readOnly ->
                changes.add(() -> cluster.keyspaces().setReadOnly(keyspace.id(), readOnly)));
    body.quotaBytes()
        .ifPresent(bytes -> changes.add(() -> cluster.keyspaces().setQuota(keyspace.id(), bytes)));
    body.defaultTtlMillis()
        .ifPresent(
            millis -> changes.add(() -> cluster.keyspaces().setDefaultTtl(keyspace.id(), millis)));
    body.historyMillis()
        .ifPresent(
            millis -> changes.add(() -> cluster.keyspaces().setHistory(keyspace.id(), millis)));
    ClusterState state = state();
    // These can't be resharded, but the request that has made them may be repeated.
    boolean isFixed = keyspace.isLeaderless() || state.isFounding(keyspace.name());
    OptionalInt newShards =
        body.shards().stream()
            .filter(shards -> !isFixed || shards != keyspace.shardsWanted())
            .findFirst();
    newShards.ifPresent(
        shards -> changes.add(() -> cluster.shards().reshard(keyspace.name(), shards)));
    Optional<RequestRefusal> refusal =
        newShards.isPresent()
            ? cluster.shards().reshardRefusal(state, keyspace.name(), newShards.getAsInt())
            : KeyspaceValidation.change(state, keyspace.id());
    AdminRequestOutcome outcome =
        refusal
            .<AdminRequestOutcome>map(AdminRequestOutcome.Refused::new)
            .orElseGet(
                () ->
                    state.isFounding(keyspace.name())
                        ? new AdminRequestOutcome.Accepted(state)
                        : new AdminRequestOutcome.Done(state));
    for (Supplier<AdminRequestOutcome> change : changes) {
      if (outcome instanceof AdminRequestOutcome.Done
          || outcome instanceof AdminRequestOutcome.Accepted) {
        outcome = change.get();
      }
    }
    return answer(outcome, Long.toString(keyspace.id()));
  }

  /** Whether meta may have another replication factor than this node's map, which can be old. */
  private boolean mayHaveChanged(Keyspace keyspace) {
    return KeyspaceValidation.replicationFactor(
            state(), keyspace.id(), keyspace.replicationFactor())
        .isEmpty();
  }

  /** A default TTL and a history need an order of writes. */
  private static boolean hasRaftSettings(KeyspaceBody body) {
    return body.defaultTtlMillis().orElse(0) > 0
        || body.historyMillis().orElse(0) > 0
        || body.extendsHistory();
  }

  private static void checkHasHistory(KeyspaceBody body, long historyMillis) {
    if (body.extendsHistory() && body.historyMillis().orElse(historyMillis) == 0) {
      throw JsonRequestBody.bad("historyKeeps needs a history: ask for its length too, as 1h.");
    }
  }

  private Answer<KeyspaceInfo> drop(String name, QueryParameters parameters, AuditEntry audit) {
    ClusterState state = state();
    Keyspace keyspace = known(state, name);
    long keepHours = keepHours(parameters);
    Optional<RequestRefusal> refusal = KeyspaceValidation.drop(state, keyspace.id());
    if (refusal.isPresent()) {
      return Answer.problem(
          AdminRequestResponses.problem(refusal.get(), ProblemType.KEYSPACE_NOT_FOUND));
    }
    if (parameters.text("confirm").filter(name::equals).isEmpty()) {
      throw QueryParameters.bad(
          "confirm", "has to repeat the name: this takes all keys of " + name + " away.");
    }
    if (!parameters.flag("lost")
        && state.allShardsOf(keyspace.name()).anyMatch(shard -> shard.phase() == ShardPhase.LOST)) {
      return Answer.problem(
          ProblemType.CHANGE_REFUSED,
          "It has fenced shards, whose undecided transactions may not be saved yet: drop it with --lost (?lost=true).");
    }
    if (parameters.flag("dry-run")) {
      audit.markUnchanged();
      return show(name);
    }
    Answer<Record> answer =
        AdminRequestResponses.of(
            cluster.keyspaces().drop(keyspace.id(), keepHours),
            now ->
                now.keyspace(keyspace.id())
                    .<Record>map(dropped -> KeyspaceJson.of(dropped, now, Optional.empty()))
                    .orElseGet(() -> new ResourceId(Labels.id(keyspace.id()))),
            ProblemType.KEYSPACE_NOT_FOUND);
    return new Answer<>(answer.response());
  }

  private static long keepHours(QueryParameters parameters) {
    Optional<String> text = parameters.text("keep");
    Duration kept =
        text.isEmpty()
            ? Keyspace.KEPT
            : DurationText.parse(text.get())
                .filter(duration -> duration.equals(Duration.ofHours(duration.toHours())))
                .filter(duration -> duration.toHours() <= KEPT_MAX.toHours())
                .orElseThrow(
                    () ->
                        QueryParameters.bad(
                            "keep", "takes whole hours or days from 0h to 30d, as 24h or 7d."));
    return kept.toHours();
  }

  private Answer<KeyspaceInfo> undrop(String id, QueryParameters query) {
    Keyspace keyspace = known(state(), id);
    if (keyspace.handover().isComplete() && !query.flag("force")) {
      return Answer.problem(
          ProblemType.CHANGE_REFUSED,
          "It was retired, and a standby may serve in its place. If you open it, both take writes that the other lacks. Make sure that the standby is gone, and add --force (?force=true).");
    }
    AdminRequestOutcome outcome =
        query.flag("replace") && keyspace.isDropped()
            ? cluster.restores().replace(keyspace.id())
            : cluster.keyspaces().undrop(keyspace.id());
    return answer(outcome, Long.toString(keyspace.id()));
  }

  /** Shows the keyspace as it is now; another request may have dropped it meanwhile. */
  static Answer<KeyspaceInfo> answer(AdminRequestOutcome outcome, String keyspace) {
    return AdminRequestResponses.of(
        outcome,
        now -> KeyspaceJson.of(known(now, keyspace), now, Optional.empty()),
        ProblemType.KEYSPACE_NOT_FOUND);
  }

  static Keyspace known(ClusterState state, String name) {
    return state.keyspaceByNameOrId(name).orElseThrow(() -> unknown(state, name).asException());
  }

  private static Problem unknown(ClusterState state, String name) {
    return AdminRequestResponses.problem(
        KeyspaceValidation.unknown(state, name), ProblemType.KEYSPACE_NOT_FOUND);
  }

  private ClusterState state() {
    return ClusterService.requireMember(cluster.state());
  }
}
