package dev.kvorum.kvnode.peer;

/** Sends requests to an address, for a node that is no member yet and knows no other node. */
@FunctionalInterface
public interface JoinTransport {

  /**
   * The handler gets exactly one response, on any thread, within a few seconds; {@link
   * PeerResponse.NotTaken} says why no node could be reached, or why it refused.
   */
  void requestOnce(PeerAddress address, byte[] question, PeerResponseHandler handler);
}
