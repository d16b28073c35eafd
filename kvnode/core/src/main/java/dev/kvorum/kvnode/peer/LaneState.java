package dev.kvorum.kvnode.peer;

/** The state of a lane. */
public sealed interface LaneState {

  /** No address is known, or this node belongs to no cluster or is suspended. */
  record Waiting() implements LaneState {}

  /**
   * @param trouble the error of the last attempt; empty before the first one
   */
  record Connecting(String trouble) implements LaneState {}

  /** One node refused the other. The lane keeps trying, as an operator may fix the cause. */
  record Refused(PeerRefusal refusal) implements LaneState {}

  /**
   * @param level the newest feature level that the other node supports
   */
  record Open(PeerAddress address, int level) implements LaneState {}
}
