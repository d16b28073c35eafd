package dev.kvorum.kvnode.peer.tcp;

import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Connections from unknown nodes, or from nodes that have yet to identify themselves. Their number
 * is limited, and the oldest is closed first. So idle connections can't keep a node of the cluster
 * out, as that identifies itself at once. Any thread may call.
 */
final class UnknownConnections {

  private final int most;
  private final Set<SocketChannel> channels = new LinkedHashSet<>();

  /** Connections that were evicted, and still have their thread and their file descriptor. */
  private final Set<SocketChannel> closing = new HashSet<>();

  UnknownConnections(int most) {
    this.most = most;
  }

  /**
   * Whether the port may accept another connection; waits if it may not. A flood can open
   * connections faster than the threads of the evicted ones end.
   */
  synchronized boolean awaitRoom(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (closing.size() >= most && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    return closing.size() < most;
  }

  /** Adds a connection and returns the one to close for it, if there are too many. */
  synchronized Optional<SocketChannel> enter(SocketChannel channel) {
    channels.add(channel);
    if (channels.size() <= most) {
      return Optional.empty();
    }
    SocketChannel longest = channels.iterator().next();
    channels.remove(longest);
    closing.add(longest);
    return Optional.of(longest);
  }

  /** Returns all connections to be closed, as the node needs their threads or descriptors. */
  synchronized List<SocketChannel> evictAll() {
    List<SocketChannel> all = List.copyOf(channels);
    channels.clear();
    closing.addAll(all);
    return all;
  }

  /** Removes a connection that has ended, or that belongs to a known node. */
  synchronized void leave(SocketChannel channel) {
    channels.remove(channel);
    if (closing.remove(channel)) {
      notifyAll();
    }
  }
}
