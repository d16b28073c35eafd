package dev.kvorum.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Reads and writes the records of the admin API.
 *
 * <pre>{@code
 * long quota = AdminJson.read(json, KeyspaceInfo.class).quotaBytes();
 * }</pre>
 *
 * <p>Each record reads its own members. Calling their constructors by reflection, as data binding
 * does, makes {@code kv status} a quarter slower: the JVM generates classes for each one, which its
 * start-up cache can't hold.
 */
public final class AdminJson {

  private static final Map<Class<?>, Function<JsonMembers, Record>> READERS =
      Map.ofEntries(
          Map.entry(AccessChange.class, AccessChange::new),
          Map.entry(AdminProblem.class, AdminProblem::new),
          Map.entry(CallerInfo.class, CallerInfo::new),
          Map.entry(ClusterInfo.class, ClusterInfo::new),
          Map.entry(ClusterInfo.Node.class, ClusterInfo.Node::new),
          Map.entry(ClusterInfo.Topology.class, ClusterInfo.Topology::new),
          Map.entry(ComparisonInfo.class, ComparisonInfo::new),
          Map.entry(CreatedToken.class, CreatedToken::new),
          Map.entry(KeyspaceInfo.class, KeyspaceInfo::new),
          Map.entry(KeyspaceList.class, KeyspaceList::new),
          Map.entry(LeaderTransfer.class, LeaderTransfer::new),
          Map.entry(LossInfo.class, LossInfo::new),
          Map.entry(SurvivorInfo.class, SurvivorInfo::new),
          Map.entry(OperationInfo.class, OperationInfo::new),
          Map.entry(OperationList.class, OperationList::new),
          Map.entry(OutageList.class, OutageList::new),
          Map.entry(PreferredZones.class, PreferredZones::new),
          Map.entry(RemovedNode.class, RemovedNode::new),
          Map.entry(RemovedUser.class, RemovedUser::new),
          Map.entry(ReshardPlan.class, ReshardPlan::new),
          Map.entry(ResourceId.class, ResourceId::new),
          Map.entry(RestoreInfo.class, RestoreInfo::new),
          Map.entry(RestoreList.class, RestoreList::new),
          Map.entry(RevokedToken.class, RevokedToken::new),
          Map.entry(StandbyInfo.class, StandbyInfo::new),
          Map.entry(StandbyList.class, StandbyList::new),
          Map.entry(StartedOperation.class, StartedOperation::new),
          Map.entry(StatusInfo.class, StatusInfo::new),
          Map.entry(StopPermit.class, StopPermit::new),
          Map.entry(TokenInfo.class, TokenInfo::new),
          Map.entry(TopInfo.class, TopInfo::new),
          Map.entry(UndecidedWrites.class, UndecidedWrites::new),
          Map.entry(UpgradeInfo.class, UpgradeInfo::new),
          Map.entry(UserInfo.class, UserInfo::new),
          Map.entry(UserList.class, UserList::new),
          Map.entry(WarningList.class, WarningList::new));

  private static final Map<Class<?>, RecordComponent[]> COMPONENTS = new ConcurrentHashMap<>();

  private AdminJson() {}

  /**
   * Accepts any JSON: the caller has checked that the answer is a node's. A missing or null member
   * reads as "", 0, false, an empty list, map or {@code Optional}, or a record of those.
   *
   * @param type the answer of a route, or another top-level record of this package
   */
  public static <T> T read(JsonNode json, Class<T> type) {
    Function<JsonMembers, Record> reader = READERS.get(type);
    if (reader == null) {
      throw new IllegalArgumentException(type.getName() + " is no answer of the admin API");
    }
    return type.cast(reader.apply(new JsonMembers(json)));
  }

  /** The members have the names and the order of the components. Empty ones are left out. */
  public static ObjectNode write(Record record) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    try {
      for (RecordComponent component :
          COMPONENTS.computeIfAbsent(record.getClass(), Class::getRecordComponents)) {
        Object value = component.getAccessor().invoke(record);
        (value instanceof Optional<?> optional ? optional : Optional.of(value))
            .ifPresent(present -> json.set(component.getName(), node(present)));
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(record.getClass() + " is no public record", e);
    }
    return json;
  }

  private static JsonNode node(Object value) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    if (value instanceof Record record) {
      return write(record);
    } else if (value instanceof List<?> list) {
      return nodes.arrayNode().addAll(list.stream().map(AdminJson::node).toList());
    } else if (value instanceof Map<?, ?> map) {
      ObjectNode json = nodes.objectNode();
      map.forEach((name, each) -> json.set((String) name, node(each)));
      return json;
    } else if (value instanceof Long || value instanceof Integer) {
      return nodes.numberNode(((Number) value).longValue());
    }
    return value instanceof Boolean flag ? nodes.booleanNode(flag) : nodes.textNode((String) value);
  }
}
