package dev.kvorum.kvnode.peer;

/** How a request to another node ended. */
public sealed interface PeerResponse {

  record Replied(byte[] payload) implements PeerResponse {}

  /**
   * One of the two nodes is overloaded: either the other node's handler has not seen the request,
   * or its reply was longer than {@link Reply#CERTAIN_BYTES_MAX} and didn't fit into the queue.
   */
  record Busy() implements PeerResponse {}

  /**
   * The request was not handled: it never left this process, or the other node said so when it shut
   * down. It is safe to send it elsewhere.
   */
  record NotTaken(String why) implements PeerResponse {}

  /** The request was sent and got no reply: the other node may or may not have carried it out. */
  record Lost(String why) implements PeerResponse {}
}
