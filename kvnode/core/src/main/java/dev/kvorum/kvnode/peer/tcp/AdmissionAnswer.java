package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerRefusal;
import java.util.Optional;

/**
 * The answer from one address to the question whether this node would be admitted. Each address
 * counts once, whichever node it claims to be.
 *
 * @param place the node that this address belongs to, as far as this node knows
 * @param node the node that answered there, of the same cluster
 * @param refusal a permanent refusal; empty if this node would be admitted
 */
record AdmissionAnswer(long place, long node, Optional<PeerRefusal> refusal) {

  /** For an address from the configuration or Kubernetes that is not in the cluster map. */
  static final long UNKNOWN_PLACE = 0;

  boolean letsIn() {
    return refusal.isEmpty();
  }
}
