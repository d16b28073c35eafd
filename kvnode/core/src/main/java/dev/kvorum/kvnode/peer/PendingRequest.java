package dev.kvorum.kvnode.peer;

/** A request that may still be open. */
@FunctionalInterface
public interface PendingRequest {

  /**
   * Cancels the request: the handler gets {@link PeerResponse.NotTaken} or {@link
   * PeerResponse.Lost} on this thread, unless it already had a response. A later reply is dropped.
   */
  void cancel();
}
