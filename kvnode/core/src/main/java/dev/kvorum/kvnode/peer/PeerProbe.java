package dev.kvorum.kvnode.peer;

import java.io.IOException;

/** Asks an address for its node's identity, which nodes exchange even without a cluster. */
@FunctionalInterface
public interface PeerProbe {

  /**
   * Blocks until the answer arrives, a few seconds at most. Uses a connection of its own and
   * changes nothing on either side.
   */
  PeerIdentity identify(PeerAddress address) throws IOException;
}
