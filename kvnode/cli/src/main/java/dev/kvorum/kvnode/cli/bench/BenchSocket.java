package dev.kvorum.kvnode.cli.bench;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.kvnode.tls.TlsChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/** A connected socket that never blocks, with TLS if its endpoint has it. */
final class BenchSocket {

  private final SocketChannel channel;
  private final Optional<TlsChannel> tls;
  private boolean handshaking;

  BenchSocket(SocketChannel channel, Endpoint endpoint) {
    this.channel = channel;
    tls =
        endpoint
            .tls()
            .map(
                client ->
                    new TlsChannel(client.engine(endpoint.host(), endpoint.port()), channel, 1));
    handshaking = tls.isPresent();
  }

  /** Goes on with the handshake, and returns whether it still waits for the server. */
  boolean continueHandshake() throws IOException {
    handshaking = handshaking && !tls.orElseThrow().continueHandshake();
    return handshaking;
  }

  /** Whether the next bytes belong to the handshake. */
  boolean awaitsHandshake() {
    return handshaking;
  }

  /** Writes as much as the socket takes, and returns whether that was all. */
  boolean write(ByteBuffer[] request) throws IOException {
    if (tls.isEmpty()) {
      channel.write(request);
      return isTaken(request);
    }
    while (!isTaken(request) && tls.get().flush()) {
      tls.get().write(request);
    }
    return isTaken(request) && tls.get().flush();
  }

  /** Reads what has arrived, and returns whether a response is complete now. */
  boolean read(ResponseParser parser) throws IOException {
    if (tls.isEmpty()) {
      return parser.read(channel);
    }
    boolean complete = parser.read(tls.get());
    while (!complete && tls.get().hasBufferedInput()) {
      complete = parser.read(tls.get());
    }
    return complete;
  }

  private static boolean isTaken(ByteBuffer[] request) {
    for (ByteBuffer part : request) {
      if (part.hasRemaining()) {
        return false;
      }
    }
    return true;
  }
}
