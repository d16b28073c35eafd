package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies.LostShards;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.LossInfo;
import dev.kvorum.client.admin.ResourceId;
import dev.kvorum.client.admin.SurvivorInfo;
import dev.kvorum.client.admin.UndecidedWrites;
import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.backup.RecoveryPlan;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.LossCommand;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.LockedKey;
import dev.kvorum.kvnode.shard.machine.PartitionLocks;
import dev.kvorum.kvnode.shard.machine.read.LockPage;
import dev.kvorum.kvnode.text.Base64Text;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Shows, fences and replaces the lost shards of a keyspace, on any node. */
record LossService(ClusterControl cluster) {
  private static final String ID_FORM = "\\d{1,18}";
  private static final String FORM =
      "The body is an object such as {\"shards\":[\"4\"],\"giveUp\":[\"2\"]}, with the ids of all lost shards, and ids or ordinals of nodes.";

  void bind(AdminRouter router) {
    router.on(AdminRoutes.LOST_SHARDS, call -> Answer.ok(describe(call.name())));
    router.on(AdminRoutes.FENCE_LOST_SHARDS, this::fence);
    router.on(AdminRoutes.SURVIVORS, this::survivors);
    router.on(AdminRoutes.CHOOSE_SURVIVORS, this::choose);
    router.on(AdminRoutes.REPLACE_LOST_SHARDS, this::replace);
    router.on(AdminRoutes.UNDECIDED_WRITES, this::undecided);
  }

  private LossInfo describe(String name) {
    ClusterState state = state();
    Keyspace keyspace = KeyspaceService.known(state, name);
    ShardLoss.Evidence evidence = evidence(state);
    ShardLoss loss = evidence.of(keyspace);
    return new LossInfo(
        Labels.id(keyspace.id()),
        keyspace.name(),
        keyspace.settings().closed(),
        loss.shards().stream().map(LossService::describe).toList(),
        loss.silentNodes().stream()
            .map(
                node ->
                    new LossInfo.Node(
                        Labels.id(node.id()),
                        node.label(),
                        node.state().isDead(),
                        ShardLoss.mayReturn(state, node)))
            .toList(),
        evidence.all().stream()
            .filter(
                other ->
                    !other.keyspace().equals(keyspace)
                        && !Collections.disjoint(other.silentNodes(), loss.silentNodes()))
            .map(other -> other.keyspace().name())
            .toList());
  }

  private static LossInfo.Shard describe(ShardLoss.Lost lost) {
    ShardDescriptor shard = lost.shard();
    return new LossInfo.Shard(
        Labels.id(shard.id()),
        shard.range().from(),
        shard.range().to(),
        Labels.word(lost.phase()),
        lost.copies().stream().map(NodeInfo::label).toList(),
        lost.damaged().stream().map(NodeInfo::label).toList());
  }

  private Answer<ResourceId> fence(AdminCall call) {
    ClusterState state = state();
    Keyspace keyspace = KeyspaceService.known(state, call.name());
    LostShards body = body(call);
    List<Long> nodes = body.giveUp().stream().map(node -> ResourceNames.node(node, state)).toList();
    ShardLoss loss = evidence(state).of(keyspace);
    ShardLoss fenced = call.query().flag("cancel-fills") ? loss.cancellingFills(state) : loss;
    return answer(cluster.losses().fence(fenced, ids(body), nodes), keyspace);
  }

  private Answer<SurvivorInfo> survivors(AdminCall call) {
    ClusterState state = state();
    Keyspace keyspace = KeyspaceService.known(state, call.name());
    return Answer.ok(
        keyspace.isLeaderless()
            ? SurvivorAnswer.LEADERLESS
            : new SurvivorAnswer(state, System.currentTimeMillis()).of(plan(state, keyspace)));
  }

  private Answer<ResourceId> choose(AdminCall call) {
    ClusterState state = state();
    Keyspace keyspace = KeyspaceService.known(state, call.name());
    List<Long> shards = ids(body(call));
    if (keyspace.isLeaderless()) {
      return Answer.problem(ProblemType.CHANGE_REFUSED, "A leaderless keyspace has no survivors.");
    }
    RecoveryPlan plan = plan(state, keyspace);
    return plan.isFinal()
        ? answer(cluster.losses().choose(keyspace, shards, plan.command(keyspace)), keyspace)
        : Answer.problem(
            ProblemType.CHANGE_REFUSED,
            "A lost shard isn't fenced, or a survivor has yet to apply its log.");
  }

  private RecoveryPlan plan(ClusterState state, Keyspace keyspace) {
    return cluster.backups().planRecovery(state, evidence(state).of(keyspace));
  }

  /** The replicas that the caller has seen chosen. */
  private static List<Long> sources(AdminCall call) {
    Optional<String> text = call.query().text("sources");
    List<String> ids = text.map(all -> List.of(all.split(",", -1))).orElse(List.of());
    if (!ids.stream().allMatch(id -> id.matches(ID_FORM))) {
      throw QueryParameters.bad("sources", "has to list the chosen replicas, as 12,31.");
    }
    return ids.stream().map(Long::valueOf).toList();
  }

  private Answer<ResourceId> replace(AdminCall call) {
    Keyspace keyspace = KeyspaceService.known(state(), call.name());
    return answer(cluster.losses().replace(keyspace, ids(body(call)), sources(call)), keyspace);
  }

  /**
   * A node that has yet to hear of the fence would find no writes, so the caller names the shards,
   * and the survivors that are chosen for them.
   */
  private Answer<UndecidedWrites> undecided(AdminCall call) {
    ClusterState state = state();
    Keyspace keyspace = KeyspaceService.known(state, call.name());
    String cursor = call.query().text("cursor").orElse(LockPage.FIRST);
    if (!cursor.matches(LockPage.CURSOR_FORM)) {
      throw QueryParameters.bad("cursor", "takes the member next of the last page.");
    }
    String shards =
        call.query()
            .text("shards")
            .orElseThrow(
                () -> QueryParameters.bad("shards", "has to list the fenced shards, as 4,7."));
    List<String> fenced =
        state.fencedShardsOf(keyspace.name()).stream().map(shard -> Labels.id(shard.id())).toList();
    if (!fenced.containsAll(List.of(shards.split(",", -1)))) {
      return Answer.problem(
          ProblemType.CHANGE_REFUSED,
          "The fenced shards that this node knows are %s.".formatted(fenced));
    }
    if (!LossCommand.Replace.hasSources(state, keyspace.name(), sources(call))) {
      return Answer.problem(ProblemType.CHANGE_REFUSED, "This node knows other chosen survivors.");
    }
    try {
      LockPage page = cluster.backups().undecided(state, keyspace, cursor);
      return Answer.ok(
          new UndecidedWrites(
              page.locks().stream().flatMap(LossService::writes).toList(), page.next()));
    } catch (CutRefusedException e) {
      return Answer.problem(ProblemType.NO_LEADER, AdminRequestResponses.sentence(e.getMessage()));
    }
  }

  private static Stream<UndecidedWrites.Write> writes(PartitionLocks locks) {
    String transaction = "%x-%x".formatted(locks.attempt().node(), locks.attempt().number());
    return locks.keys().stream()
        .filter(LockedKey::isWrite)
        .map(
            key ->
                new UndecidedWrites.Write(
                    transaction,
                    Labels.word(key.intent()),
                    Base64Text.of(key.key()),
                    Optional.of(Base64Text.of(key.value()))
                        .filter(_ -> key.intent() == LockedKey.Intent.PUT),
                    key.ttlMillis().stream().boxed().findFirst()));
  }

  private static LostShards body(AdminCall call) {
    JsonNode json = JsonRequestBody.read(call.request(), LostShards.class, FORM);
    var body =
        new LostShards(
            texts(json.path("shards")),
            json.has("giveUp") ? texts(json.path("giveUp")) : List.of());
    if (body.shards().isEmpty() || !body.shards().stream().allMatch(id -> id.matches(ID_FORM))) {
      throw JsonRequestBody.bad(FORM);
    }
    call.audit().add(body);
    return body;
  }

  private static List<String> texts(JsonNode list) {
    if (!list.isArray()) {
      throw JsonRequestBody.bad(FORM);
    }
    return list.valueStream().map(JsonNode::asText).toList();
  }

  private static List<Long> ids(LostShards body) {
    return body.shards().stream().map(Long::valueOf).toList();
  }

  private static Answer<ResourceId> answer(AdminRequestOutcome outcome, Keyspace keyspace) {
    return AdminRequestResponses.of(
        outcome, _ -> new ResourceId(Labels.id(keyspace.id())), ProblemType.KEYSPACE_NOT_FOUND);
  }

  private ShardLoss.Evidence evidence(ClusterState state) {
    return cluster
        .losses()
        .evidence(state)
        .orElseThrow(
            () ->
                Problem.of(
                        ProblemType.NO_LEADER,
                        "Shard 0, which keeps the cluster's map, has no leader. If most nodes are lost for good, see docs/operate/disaster-recovery.md.")
                    .asException());
  }

  private ClusterState state() {
    return ClusterService.requireMember(cluster.state());
  }
}
