package dev.kvorum.kvnode.backup;

import java.util.List;

/**
 * What a salvaged disk proves about the keyspaces of its cluster. Manifests have it as JSON with
 * these names.
 *
 * @param version of the cluster map that its node has saved; 0 in a salvage that lacks these facts
 * @param lastKeyspaceId that was given out by then. A keyspace up to this id that isn't listed was
 *     deleted for good
 */
public record SalvagedMap(long version, long lastKeyspaceId, List<KeyspaceState> keyspaces) {

  public static final SalvagedMap NONE = new SalvagedMap(0, -1, List.of());

  /** A keyspace passes through these in this order, unless an undrop opens it again. */
  public enum Phase {
    /** It is being created or restored, and has never served. */
    NEW,
    OPEN,
    DROPPED
  }

  /**
   * @param name by which clients reach it while it is open
   * @param versionsAbove rises each time that a keyspace is opened, above that of all keyspaces
   *     (safety rule A5)
   */
  public record KeyspaceState(long id, String name, Phase phase, long versionsAbove) {

    /** The name of its rows in a salvage while it doesn't serve. */
    public String nameWhenSetAside() {
      return name + "~" + id;
    }
  }

  boolean showsDeletionOf(long id) {
    return id <= lastKeyspaceId && keyspaces.stream().noneMatch(each -> each.id() == id);
  }
}
