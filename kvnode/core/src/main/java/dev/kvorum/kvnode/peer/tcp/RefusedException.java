package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerRefusal;
import java.io.IOException;

/** One side of a connection has refused the other. */
final class RefusedException extends IOException {

  private final transient PeerRefusal peerRefusal;

  RefusedException(PeerRefusal peerRefusal) {
    super(peerRefusal.reason() + ": " + peerRefusal.because());
    this.peerRefusal = peerRefusal;
  }

  PeerRefusal refusal() {
    return peerRefusal;
  }
}
