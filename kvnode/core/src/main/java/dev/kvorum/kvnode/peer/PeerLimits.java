package dev.kvorum.kvnode.peer;

import java.time.Duration;

/**
 * Limits for lanes.
 *
 * @param queueBytes bytes that may wait for a swift lane; above that, Raft messages are dropped and
 *     requests get {@link PeerResponse.Busy}
 * @param valueBytes bytes of large requests and snapshots that may wait for a bulk lane, and bytes
 *     of replies that may wait on each accepted lane; above that, requests get {@link
 *     PeerResponse.Busy}
 * @param openRequests open requests to one node; further ones get {@link PeerResponse.Busy}
 * @param connections open connections from unknown nodes; above that, the oldest is closed
 * @param handshake timeout of a dial, and of each frame of the handshake
 * @param silence a lane that hasn't answered a ping for this long is closed; pings are half of this
 *     apart
 * @param flush how long a node that shuts down may write queued messages; replies that are not
 *     written by then are lost
 * @param renewal a lane with TLS gets a new connection after this time, so that certificates are
 *     checked again; the accepting node closes one that is twice as old
 */
public record PeerLimits(
    long queueBytes,
    long valueBytes,
    int openRequests,
    int connections,
    Duration handshake,
    Duration silence,
    Duration flush,
    Duration renewal) {

  /** Only a few peers are slow at a time, so their queues together leave most of the heap free. */
  private static final int HEAP_SHARE = 16;

  /**
   * Allows a few dozen clients at a time to write or read 1 MB values through another node, if the
   * heap is large enough; a broken network is noticed within 4 s.
   */
  public static final PeerLimits DEFAULT =
      new PeerLimits(
          8 << 20,
          Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_SHARE, 8 << 20, 64 << 20),
          4096,
          256,
          Duration.ofSeconds(2),
          Duration.ofSeconds(4),
          Duration.ofSeconds(2),
          Duration.ofHours(24));

  public PeerLimits withConnections(int other) {
    return new PeerLimits(
        queueBytes, valueBytes, openRequests, other, handshake, silence, flush, renewal);
  }
}
