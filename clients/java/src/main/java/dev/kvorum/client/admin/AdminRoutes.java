package dev.kvorum.client.admin;

import static dev.kvorum.client.admin.AdminLevel.ALL;
import static dev.kvorum.client.admin.AdminLevel.OPERATE;
import static dev.kvorum.client.admin.AdminLevel.VIEW;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies.CutScope;
import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.AdminBodies.LostShards;
import dev.kvorum.client.admin.AdminBodies.Move;
import dev.kvorum.client.admin.AdminBodies.NewToken;
import dev.kvorum.client.admin.AdminBodies.OnNode;
import dev.kvorum.client.admin.AdminBodies.RestoreTarget;
import dev.kvorum.client.admin.AdminBodies.RestoreTargets;
import dev.kvorum.client.admin.AdminBodies.RunFailure;
import dev.kvorum.client.admin.AdminBodies.RunProgress;
import dev.kvorum.client.admin.AdminBodies.RunStart;
import dev.kvorum.client.admin.AdminBodies.UserRights;
import dev.kvorum.client.admin.ClusterInfo.Node;
import dev.kvorum.client.admin.ClusterInfo.Topology;
import java.util.List;
import java.util.Set;

/**
 * All operations of the admin API. Nodes serve them, and {@code kv} and the operator send them. In
 * a path, {@code {name}} is any segment, {@code {id}} a number, and {@code {cut}} 16 hexadecimal
 * digits.
 */
public final class AdminRoutes {

  public static final AdminRoute<Void, StatusInfo> STATUS =
      route("GET /admin/status", VIEW, Void.class, StatusInfo.class, "nodeId");
  public static final AdminRoute<Void, ClusterInfo> CLUSTER =
      route("GET /admin/cluster", VIEW, Void.class, ClusterInfo.class, "operations");

  /** Its answer is written by hand; the console and backups read more than the warnings. */
  public static final AdminRoute<Void, WarningList> OVERVIEW =
      route("GET /admin/overview", VIEW, Void.class, WarningList.class, "answeredBy")
          .withParameters("since");

  public static final AdminRoute<Void, TopInfo> TOP =
      route("GET /admin/top", VIEW, Void.class, TopInfo.class, "missingNodes")
          .withParameters("sort", "limit");
  public static final AdminRoute<Void, CallerInfo> ME =
      route("GET /admin/me", VIEW, Void.class, CallerInfo.class, "grants");
  public static final AdminRoute<Void, UpgradeInfo> UPGRADE =
      route("GET /admin/upgrade", VIEW, Void.class, UpgradeInfo.class, "level");
  public static final AdminRoute<Void, UpgradeInfo> FINISH_UPGRADE =
      route("POST /admin/upgrade", OPERATE, Void.class, UpgradeInfo.class, "level");
  public static final AdminRoute<Void, PreferredZones> LEADER_ZONES =
      route("GET /admin/leader-zones", VIEW, Void.class, PreferredZones.class, "zones");
  public static final AdminRoute<PreferredZones, PreferredZones> SET_LEADER_ZONES =
      route(
          "PUT /admin/leader-zones", OPERATE, PreferredZones.class, PreferredZones.class, "zones");
  public static final AdminRoute<Void, Topology> TOPOLOGY =
      route("GET /admin/topology", VIEW, Void.class, Topology.class, "machines");
  public static final AdminRoute<Topology, Topology> SET_TOPOLOGY =
      route("PUT /admin/topology", OPERATE, Topology.class, Topology.class, "machines");

  public static final AdminRoute<Void, OperationList> OPERATIONS =
      route("GET /admin/operations", VIEW, Void.class, OperationList.class, "running");
  public static final AdminRoute<Void, OperationInfo> OPERATION =
      route("GET /admin/operations/{name}", VIEW, Void.class, OperationInfo.class, "id");
  public static final AdminRoute<Void, OperationInfo> ABORT_OPERATION =
      route("DELETE /admin/operations/{name}", OPERATE, Void.class, OperationInfo.class, "id");

  public static final AdminRoute<Void, StopPermit> SAFE_TO_STOP =
      route("GET /admin/safe-to-stop", VIEW, Void.class, StopPermit.class, "safe");
  public static final AdminRoute<Void, StopPermit> PERMIT_OWN_STOP =
      route("POST /admin/safe-to-stop", OPERATE, Void.class, StopPermit.class, "safe");
  public static final AdminRoute<Void, StopPermit> PERMIT_STOP =
      route("POST /admin/nodes/{name}/permit", OPERATE, Void.class, StopPermit.class, "safe");
  public static final AdminRoute<Void, Node> END_PERMIT =
      route("DELETE /admin/nodes/{name}/permit", OPERATE, Void.class, Node.class, "ordinal");
  public static final AdminRoute<Void, Node> DRAIN_NODE =
      route("POST /admin/nodes/{name}/drain", OPERATE, Void.class, Node.class, "ordinal");
  public static final AdminRoute<Void, Node> UNDRAIN_NODE =
      route("POST /admin/nodes/{name}/undrain", OPERATE, Void.class, Node.class, "ordinal");
  public static final AdminRoute<Void, RemovedNode> REMOVE_NODE =
      route("DELETE /admin/nodes/{name}", OPERATE, Void.class, RemovedNode.class, "removed")
          .withParameters("lost");

  public static final AdminRoute<OnNode, LeaderTransfer> TRANSFER_LEADER =
      route(
          "POST /admin/shards/{name}/leader",
          OPERATE,
          OnNode.class,
          LeaderTransfer.class,
          "toNode");
  public static final AdminRoute<Move, StartedOperation> MOVE_REPLICA =
      route(
          "POST /admin/shards/{name}/move",
          OPERATE,
          Move.class,
          StartedOperation.class,
          "operation");
  public static final AdminRoute<OnNode, StartedOperation> REPLACE_REPLICA =
      route(
          "POST /admin/shards/{name}/replace",
          OPERATE,
          OnNode.class,
          StartedOperation.class,
          "operation");
  public static final AdminRoute<Void, ComparisonInfo> COMPARISON =
      route("GET /admin/comparison", VIEW, Void.class, ComparisonInfo.class, "verdict");
  public static final AdminRoute<Void, ComparisonInfo> COMPARE =
      route("POST /admin/comparison", OPERATE, Void.class, ComparisonInfo.class, "verdict");

  public static final AdminRoute<Void, OutageList> OUTAGES =
      route("GET /admin/outages", VIEW, Void.class, OutageList.class, "unknownShards");
  public static final AdminRoute<Void, OutageList> COUNT_OUTAGES =
      route("POST /admin/outages/count", ALL, Void.class, OutageList.class, "unknownShards")
          .withParameters("confirm");
  public static final AdminRoute<Void, OutageList> DISMISS_OUTAGES =
      route("POST /admin/outages/dismiss", ALL, Void.class, OutageList.class, "unknownShards");

  public static final AdminRoute<Void, KeyspaceList> KEYSPACES =
      route("GET /admin/keyspaces", VIEW, Void.class, KeyspaceList.class, "keyspaces");
  public static final AdminRoute<Void, KeyspaceInfo> KEYSPACE =
      route("GET /admin/keyspaces/{name}", VIEW, Void.class, KeyspaceInfo.class, "shardsWanted");
  public static final AdminRoute<Void, ReshardPlan> RESHARD_PLAN =
      route(
              "GET /admin/keyspaces/{name}/reshard-plan",
              VIEW,
              Void.class,
              ReshardPlan.class,
              "splits")
          .withParameters("shards");

  /** If it begins a reshard, the answer is a {@link StartedOperation}. */
  public static final AdminRoute<KeyspaceSettings, KeyspaceInfo> PUT_KEYSPACE =
      route(
          "PUT /admin/keyspaces/{name}",
          OPERATE,
          KeyspaceSettings.class,
          KeyspaceInfo.class,
          "shardsWanted",
          "operation");

  /** If the data is deleted at once, the answer has only the id. */
  public static final AdminRoute<Void, KeyspaceInfo> DROP_KEYSPACE =
      route("DELETE /admin/keyspaces/{name}", ALL, Void.class, KeyspaceInfo.class, "id")
          .withParameters("confirm", "keep", "lost", "dry-run");

  public static final AdminRoute<Void, KeyspaceInfo> UNDROP_KEYSPACE =
      route("POST /admin/keyspaces/{name}/undrop", ALL, Void.class, KeyspaceInfo.class, "phase")
          .withParameters("replace", "force");

  public static final AdminRoute<Void, LossInfo> LOST_SHARDS =
      route("GET /admin/keyspaces/{name}/lost", VIEW, Void.class, LossInfo.class, "otherKeyspaces");
  public static final AdminRoute<LostShards, ResourceId> FENCE_LOST_SHARDS =
      route(
              "POST /admin/keyspaces/{name}/lost/fence",
              ALL,
              LostShards.class,
              ResourceId.class,
              "id")
          .withParameters("cancel-fills");
  public static final AdminRoute<Void, SurvivorInfo> SURVIVORS =
      route("GET /admin/keyspaces/{name}/survivors", VIEW, Void.class, SurvivorInfo.class, "parts");
  public static final AdminRoute<LostShards, ResourceId> CHOOSE_SURVIVORS =
      route(
          "POST /admin/keyspaces/{name}/lost/choose",
          ALL,
          LostShards.class,
          ResourceId.class,
          "id");
  public static final AdminRoute<LostShards, ResourceId> REPLACE_LOST_SHARDS =
      route(
              "POST /admin/keyspaces/{name}/lost/replace",
              ALL,
              LostShards.class,
              ResourceId.class,
              "id")
          .withParameters("sources");
  public static final AdminRoute<Void, UndecidedWrites> UNDECIDED_WRITES =
      route("GET /admin/undecided/{name}", ALL, Void.class, UndecidedWrites.class, "writes")
          .withParameters("shards", "sources", "cursor");

  public static final AdminRoute<Void, UserList> USERS =
      route("GET /admin/users", VIEW, Void.class, UserList.class, "users");
  public static final AdminRoute<Void, UserInfo> USER =
      route("GET /admin/users/{name}", VIEW, Void.class, UserInfo.class, "tokens");
  public static final AdminRoute<UserRights, UserInfo> PUT_USER =
      route("PUT /admin/users/{name}", ALL, UserRights.class, UserInfo.class, "tokens");
  public static final AdminRoute<UserInfo.Limits, UserInfo> SET_LIMITS =
      route("PUT /admin/users/{name}/limits", ALL, UserInfo.Limits.class, UserInfo.class, "tokens");
  public static final AdminRoute<Void, RemovedUser> REMOVE_USER =
      route("DELETE /admin/users/{name}", ALL, Void.class, RemovedUser.class, "silentNodes");
  public static final AdminRoute<NewToken, CreatedToken> ADD_TOKEN =
      route("POST /admin/users/{name}/tokens", ALL, NewToken.class, CreatedToken.class, "token");
  public static final AdminRoute<Void, RevokedToken> REVOKE_TOKEN =
      route("DELETE /admin/tokens/{name}", ALL, Void.class, RevokedToken.class, "silentNodes");

  /** A cut has the keys of all users, so reading one needs the highest level, too. */
  public static final AdminRoute<CutScope, JsonNode> MAKE_CUT =
      route("POST /admin/cuts", ALL, CutScope.class, JsonNode.class, "id");

  public static final AdminRoute<Void, byte[]> CUT_ROWS =
      route("GET /admin/cuts/{cut}/rows", ALL, Void.class, byte[].class)
          .withParameters("shard", "node", "page", "bytes", "sum-only", "after", "content");
  public static final AdminRoute<Void, byte[]> LEADERLESS_ROWS =
      route("GET /admin/cuts/leaderless/{id}/rows", ALL, Void.class, byte[].class)
          .withParameters("from64", "bytes", "sum-only");
  public static final AdminRoute<Void, Void> RENEW_CUT =
      route("POST /admin/cuts/{cut}/renew", ALL, Void.class, Void.class);
  public static final AdminRoute<Void, Void> RELEASE_CUT =
      route("DELETE /admin/cuts/{cut}", ALL, Void.class, Void.class);

  public static final AdminRoute<Void, RestoreList> RESTORES =
      route("GET /admin/restores", VIEW, Void.class, RestoreList.class, "restores");
  public static final AdminRoute<RestoreTargets, ResourceId> CHECK_RESTORE =
      route("POST /admin/restores/check", ALL, RestoreTargets.class, ResourceId.class, "id");
  public static final AdminRoute<RestoreTarget, KeyspaceInfo> BEGIN_RESTORE =
      route("POST /admin/restores", ALL, RestoreTarget.class, KeyspaceInfo.class, "phase");
  public static final AdminRoute<byte[], Void> LOAD_ROWS =
      route("POST /admin/restores/{id}/rows", ALL, byte[].class, Void.class);
  public static final AdminRoute<Void, ResourceId> RENEW_RESTORE =
      route("POST /admin/restores/{id}/renew", ALL, Void.class, ResourceId.class, "id");
  public static final AdminRoute<Void, KeyspaceInfo> FINISH_RESTORE =
      route("POST /admin/restores/{id}/finish", ALL, Void.class, KeyspaceInfo.class, "phase")
          .withParameters("run");
  public static final AdminRoute<Void, ResourceId> CANCEL_RESTORE =
      route("DELETE /admin/restores/{id}", ALL, Void.class, ResourceId.class, "id");
  public static final AdminRoute<RunStart, RestoreInfo> START_RUN =
      route("POST /admin/restores/start", ALL, RunStart.class, RestoreInfo.class, "backup");
  public static final AdminRoute<RunProgress, RestoreInfo> REPORT_PROGRESS =
      route("POST /admin/restores/progress", ALL, RunProgress.class, RestoreInfo.class, "backup");
  public static final AdminRoute<RunFailure, RestoreInfo> REPORT_FAILURE =
      route("POST /admin/restores/failure", ALL, RunFailure.class, RestoreInfo.class, "backup");

  public static final AdminRoute<Void, StandbyList> STANDBYS =
      route("GET /admin/standbys", VIEW, Void.class, StandbyList.class, "standbys");

  /** With {@code after}, the number of requests that the caller knows of, it may be repeated. */
  public static final AdminRoute<Void, StandbyInfo> SWITCH_TO_STANDBY =
      route("POST /admin/standbys/{id}/switch", ALL, Void.class, StandbyInfo.class, "switches")
          .withParameters("after");

  /**
   * It has to be repeated while the phase is {@code promoting}. Only a copier says {@code
   * switched}.
   */
  public static final AdminRoute<Void, StandbyInfo> PROMOTE_STANDBY =
      route("POST /admin/standbys/{id}/promote", ALL, Void.class, StandbyInfo.class, "switches")
          .withParameters("force", "switched");

  public static final AdminRoute<Void, ResourceId> DELETE_STANDBY =
      route("DELETE /admin/standbys/{id}", ALL, Void.class, ResourceId.class, "id");

  // The requests of a standby's copier. Their JSON is that of the nodes' own records.
  public static final AdminRoute<Void, JsonNode> NAME_STATE =
      route("GET /admin/copier/names/{name}", ALL, Void.class, JsonNode.class, "configured");
  public static final AdminRoute<byte[], JsonNode> COPIER_COMMAND =
      route("POST /admin/copier/names/{name}", ALL, byte[].class, JsonNode.class, "configured");
  public static final AdminRoute<byte[], ResourceId> BEGIN_STANDBY =
      route("POST /admin/copier/standbys", ALL, byte[].class, ResourceId.class, "id");
  public static final AdminRoute<Void, JsonNode> SETTLE_ROUND =
      route("POST /admin/copier/standbys/{id}/settle", ALL, Void.class, JsonNode.class, "done")
          .withParameters("round");

  /**
   * With {@code from} and {@code to}, the rows are the records of retries of that range of hashes.
   */
  public static final AdminRoute<byte[], Void> STAGE_ROWS =
      route("POST /admin/copier/standbys/{id}/rows", ALL, byte[].class, Void.class)
          .withParameters("round", "from", "to");

  private AdminRoutes() {}

  private static <B, A> AdminRoute<B, A> route(
      String request, AdminLevel level, Class<B> body, Class<A> answer, String... proof) {
    String[] words = request.split(" ");
    return new AdminRoute<>(words[0], words[1], level, body, answer, List.of(proof), Set.of());
  }
}
