package dev.kvorum.kvnode.peer.tcp;

import java.io.IOException;

/** One node has begun with TLS, and the other has none. */
final class NoTlsException extends IOException {

  private static final long serialVersionUID = 1;

  NoTlsException() {
    super("the node that was dialed has no TLS: set tls-nodes=preferred on all nodes first");
  }
}
