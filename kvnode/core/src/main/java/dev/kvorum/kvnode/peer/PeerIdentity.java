package dev.kvorum.kvnode.peer;

import java.util.Optional;
import java.util.UUID;

/**
 * The identity that a node claims.
 *
 * @param node the random id on its disk
 * @param cluster empty while its disk belongs to no cluster
 * @param boot counts the node's starts; raised and synced before its first message
 */
public record PeerIdentity(long node, Optional<UUID> cluster, long boot) {

  public PeerIdentity in(UUID newCluster) {
    return new PeerIdentity(node, Optional.of(newCluster), boot);
  }

  /** A node id as it appears in logs, statuses and paths: unsigned. */
  public static String name(long node) {
    return Long.toUnsignedString(node);
  }
}
