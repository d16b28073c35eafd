package dev.kvorum.kvnode.peer;

/** Gets the only response to a request. It must not block, as it runs on a lane's thread. */
@FunctionalInterface
public interface PeerResponseHandler {
  void answered(PeerResponse peerResponse);
}
