package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.Problems;
import io.helidon.common.buffers.BufferData;
import io.helidon.common.socket.HelidonSocket;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a client's connection, with or without TLS. One thread may read while another
 * writes.
 */
public sealed interface ClientSocket permits ClientSocket.Plain, TlsClientSocket {

  /** Comes before the first request. Returns false if the connection can't be used. */
  boolean handshake();

  /** Null at the end of the stream. */
  byte @Nullable [] read();

  void write(BufferData bytes);

  /** Answers without Helidon, before the connection is closed. */
  default void refuse(Problem problem) {
    write(BufferData.create(Problems.lastResponse(problem)));
  }

  /** Comes after the last response. */
  void finish();

  /** The client's certificate chain, not verified; empty if it presented none. */
  List<X509Certificate> certificates();

  record Plain(HelidonSocket socket) implements ClientSocket {

    @Override
    public boolean handshake() {
      return true;
    }

    @Override
    public byte @Nullable [] read() {
      return socket.get();
    }

    @Override
    public void write(BufferData bytes) {
      socket.write(bytes);
    }

    @Override
    public void finish() {}

    @Override
    public List<X509Certificate> certificates() {
      return List.of();
    }
  }
}
