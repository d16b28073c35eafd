package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.backup.SalvagedMap.KeyspaceState;
import dev.kvorum.kvnode.backup.SalvagedMap.Phase;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Says which keyspace had each name in the end, as far as some salvaged disks show (safety rule
 * B16). Pure.
 *
 * @param serving by name
 * @param others were dropped or replaced, or have never served; by id
 */
public record KeyspaceChoice(Map<String, KeyspaceState> serving, List<KeyspaceState> others) {

  /** Chooses the later of two states of one keyspace, or of two open keyspaces with one name. */
  public static final BinaryOperator<KeyspaceState> LATER =
      BinaryOperator.maxBy(
          Comparator.comparing((KeyspaceState state) -> state.phase() != Phase.NEW)
              .thenComparingLong(KeyspaceState::versionsAbove)
              .thenComparing(KeyspaceState::phase)
              .thenComparingLong(KeyspaceState::id));

  public static KeyspaceChoice of(List<SalvagedMap> disks) {
    Map<Long, KeyspaceState> byId = new TreeMap<>();
    disks.forEach(disk -> disk.keyspaces().forEach(each -> byId.merge(each.id(), each, LATER)));
    Map<String, KeyspaceState> serving = new TreeMap<>();
    for (KeyspaceState keyspace : byId.values()) {
      if (keyspace.phase() == Phase.OPEN && !isDeleted(keyspace, disks)) {
        serving.merge(keyspace.name(), keyspace, LATER);
      }
    }
    return new KeyspaceChoice(
        serving,
        byId.values().stream()
            .filter(each -> !serving.containsValue(each))
            .filter(each -> each.phase() != Phase.NEW || !isDeleted(each, disks))
            .toList());
  }

  private static boolean isDeleted(KeyspaceState keyspace, List<SalvagedMap> disks) {
    return disks.stream().anyMatch(disk -> disk.showsDeletionOf(keyspace.id()));
  }

  /** The {@link #others}, as a manifest names them. */
  public List<Cut.LeftOut> leftOut() {
    return others.stream().map(this::leftOut).toList();
  }

  private Cut.LeftOut leftOut(KeyspaceState keyspace) {
    boolean isNew = keyspace.phase() == Phase.NEW;
    boolean hasName = isNew && !serving.containsKey(keyspace.name());
    return new Cut.LeftOut(
        hasName ? keyspace.name() : keyspace.nameWhenSetAside(), isNew ? "new" : "dropped");
  }
}
