package dev.kvorum.kvnode.peer;

import dev.kvorum.kvnode.raft.Message;

/**
 * Sends messages and requests to other nodes: over sockets in production, over a simulated network
 * in the simulation.
 *
 * <p>Any thread may call; no call blocks.
 */
public interface Peers {

  /**
   * The largest payload of a request or a reply; a larger one is an {@link
   * IllegalArgumentException}.
   */
  int PAYLOAD_BYTES_MAX = 15 << 20;

  /**
   * Sends a Raft message one way, or drops it: when no lane to the node is open or its queue is
   * full. Messages of one kind arrive in order; small ones overtake {@link Message.Append}, and
   * everything overtakes {@link Message.SnapshotChunk}. Messages that are sent during a write leave
   * together in the next. The message is encoded later on another thread: nothing in it may change,
   * and its list of entries must not be a view.
   */
  void send(long node, Message message);

  /**
   * Tells a node that this one is up; does nothing while no lane to it is open. One pulse serves
   * all shards and acknowledges nothing for any of them (safety rule 6).
   */
  void pulse(long node);

  /**
   * Sends a request to a node. The handler gets exactly one response: on a lane's thread, or on the
   * calling thread before this returns or when it cancels. There is no timeout; callers that need
   * one cancel.
   */
  PendingRequest request(long node, byte[] payload, PeerResponseHandler handler);
}
