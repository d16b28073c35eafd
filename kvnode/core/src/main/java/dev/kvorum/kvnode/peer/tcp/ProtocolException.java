package dev.kvorum.kvnode.peer.tcp;

import java.io.IOException;

/** Received data that no node of this or the previous version sends. The connection is closed. */
final class ProtocolException extends IOException {

  ProtocolException(String what) {
    super(what);
  }
}
