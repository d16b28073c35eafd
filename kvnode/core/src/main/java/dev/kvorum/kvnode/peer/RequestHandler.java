package dev.kvorum.kvnode.peer;

/** Handles requests of other nodes. */
@FunctionalInterface
public interface RequestHandler {

  /**
   * Called on the thread that reads the lane, so it must not block; {@code reply} may be used later
   * from any thread. If the handler throws, the asking node gets {@link PeerResponse.Lost}, as the
   * outcome is unknown.
   */
  void handle(long node, byte[] payload, Reply reply);
}
