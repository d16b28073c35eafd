package dev.kvorum.kvnode.peer;

import java.util.Collection;

/**
 * The addresses of other nodes. An address is only a hint for a node id, never its identity; all
 * may change at once.
 */
public interface AddressBook {

  /** Sets a node's address. It is tried at once unless a lane to the node is open. */
  void setAddress(long node, PeerAddress address);

  /** Closes the lanes with a removed node and stops dialing it. */
  void forget(long node);

  /** Forgets all nodes but these. */
  void keepOnly(Collection<Long> nodes);
}
