package dev.kvorum.kvnode.peer;

import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Connections from unknown nodes, or from nodes that have yet to identify themselves. Their number
 * is limited, and the oldest is closed first. So idle connections can't keep a node of the cluster
 * out, as that identifies itself at once. Any thread may call.
 */
final class UnknownConnections {

  private final int most;
  private final Set<SocketChannel> channels = new LinkedHashSet<>();

  UnknownConnections(int most) {
    this.most = most;
  }

  /** Adds a connection and returns the one to close for it, if there are too many. */
  synchronized Optional<SocketChannel> enter(SocketChannel channel) {
    channels.add(channel);
    if (channels.size() <= most) {
      return Optional.empty();
    }
    SocketChannel longest = channels.iterator().next();
    channels.remove(longest);
    return Optional.of(longest);
  }

  /** Removes a connection that has ended, or that belongs to a known node. */
  synchronized void leave(SocketChannel channel) {
    channels.remove(channel);
  }
}
