package dev.kvorum.operator.observe;

import dev.kvorum.client.admin.KeyspaceInfo;
import java.util.List;
import java.util.Set;

/** The phases that a keyspace has because of a standby. */
public final class KeyspacePhases {
  private KeyspacePhases() {}

  /** Whether the keyspace is closed, so that a standby can serve in its place. */
  public static boolean isRetired(KeyspaceInfo keyspace) {
    return keyspace.phase().equals("retired");
  }

  /** Whether the keyspace's writes pause for a planned switch. */
  public static boolean isSwitching(KeyspaceInfo keyspace) {
    return keyspace.phase().equals("switching");
  }

  /** Whether all these keyspaces are retired, standbys or dropped, so that a backup has no keys. */
  public static boolean serveElsewhere(List<KeyspaceInfo> keyspaces) {
    return keyspaces.stream().anyMatch(KeyspacePhases::isRetired)
        && keyspaces.stream()
            .allMatch(each -> Set.of("retired", "standby", "dropped").contains(each.phase()));
  }

  /** The standby 7 of the name {@code orders} is listed as {@code orders+7}. */
  public static boolean isStandbyOf(String name, KeyspaceInfo keyspace) {
    return keyspace.phase().equals("standby") && keyspace.name().startsWith(name + "+");
  }
}
