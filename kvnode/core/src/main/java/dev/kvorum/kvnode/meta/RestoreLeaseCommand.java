package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.log.FeatureLevel;
import java.time.Duration;

/**
 * Commands of a restore whose client renews a lease, as that of a copy does. If the client is
 * killed, the cluster deletes the unfinished keyspace by itself.
 */
public sealed interface RestoreLeaseCommand extends MetaCommand.StateChange {
  /** How long the keyspace is kept after the last renewal. */
  Duration LEASE = Duration.ofSeconds(60);

  /** So often the client of a copy renews its lease. */
  Duration RENEWAL = LEASE.dividedBy(6);

  @Override
  default int featureLevel() {
    return FeatureLevel.LEASED_RESTORES;
  }

  /** Begins a restore by another command, and gives its keyspace a lease in the same step. */
  record Begin(MetaCommand.StateChange begin, long atMillis) implements RestoreLeaseCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return new Renew(before.next().keyspaces() + 1, atMillis)
          .applyUnversioned(begin.applyUnversioned(before));
    }
  }

  /** The client still runs. */
  record Renew(long keyspace, long atMillis) implements RestoreLeaseCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(Keyspace::takesRows)
          .map(found -> before.with(found.leasedUntil(atMillis + LEASE.toMillis())))
          .orElse(before);
    }
  }

  /** Deletes the keyspace, unless it was opened or its lease was renewed meanwhile. */
  record Abandon(long keyspace, long atMillis) implements RestoreLeaseCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before.keyspace(keyspace).filter(found -> found.isAbandonedAt(atMillis)).isPresent()
          ? new RestoreCommand.Cancel(keyspace, atMillis).applyUnversioned(before)
          : before;
    }
  }
}
