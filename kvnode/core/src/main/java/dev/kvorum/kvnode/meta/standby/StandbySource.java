package dev.kvorum.kvnode.meta.standby;

import java.util.Objects;
import java.util.UUID;

/**
 * The keyspace that a standby follows. One that takes its name later is another source (safety rule
 * F4).
 *
 * @param keyspace its id in that cluster
 */
public record StandbySource(UUID cluster, long keyspace, String name) {
  static final StandbySource NONE = new StandbySource(new UUID(0, 0), 0, "");

  public StandbySource {
    Objects.requireNonNull(cluster);
    Objects.requireNonNull(name);
  }

  /** For messages. */
  public String describe() {
    return "keyspace %s with id %d of cluster %s".formatted(name, keyspace, cluster);
  }
}
