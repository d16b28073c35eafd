package dev.kvorum.kvnode.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * The sending half of a {@link TlsChannel}.
 *
 * <p>The reading thread may have a record to send: the answer to a key update. It only encrypts it,
 * and the next write sends it first (RFC 8446 §4.6.3). If the reader sent it:
 *
 * <ol>
 *   <li>both sides write more than the sockets hold, and both get a key update;
 *   <li>each reader waits for its writer, and each writer for the other side's reader.
 * </ol>
 */
final class RecordWriter {

  private static final int PLAIN_BYTES_PER_RECORD = 16 << 10;

  /** More than a handshake with a long chain needs; limits a peer that asks and never reads. */
  private static final int DEFERRED_BYTES_MAX = 128 << 10;

  /** The engine may put a key update before the data. */
  private static final int KEY_UPDATE_BYTES = 128;

  private static final ByteBuffer[] NOTHING = {ByteBuffer.allocate(0)};

  private final SSLEngine engine;
  private final WritableByteChannel transport;
  private final int recordsMax;

  /** Records that precede all that is encrypted later. Its lock is never held during a write. */
  private final ByteArrayOutputStream deferred = new ByteArrayOutputStream(0);

  /** Invariant: ready to be read, and used by the writing thread only. */
  private ByteBuffer outgoing = ByteBuffer.allocate(0);

  RecordWriter(SSLEngine engine, WritableByteChannel transport, int recordsMax) {
    this.engine = engine;
    this.transport = transport;
    this.recordsMax = recordsMax;
  }

  long write(ByteBuffer[] sources) throws IOException {
    if (!flush()) {
      return 0;
    }
    long taken = encrypt(sources);
    flush();
    return taken;
  }

  boolean flush() throws IOException {
    while (outgoing.hasRemaining() && transport.write(outgoing) > 0) {}
    return !outgoing.hasRemaining();
  }

  /** Encrypts a record that the engine itself has to send. Any thread. */
  void defer() throws SSLException {
    ByteBuffer record = ByteBuffer.allocate(packetBytes());
    synchronized (deferred) {
      SSLEngineResult result = engine.wrap(NOTHING, record);
      if (result.bytesProduced() == 0
          && result.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_WRAP) {
        throw new SSLException("the TLS connection can't go on: " + result.getStatus());
      }
      deferred.write(record.array(), 0, record.position());
      if (deferred.size() > DEFERRED_BYTES_MAX) {
        throw new SSLException("the other side asks for more TLS messages than it reads");
      }
    }
  }

  void sendDeferred() throws IOException {
    write(NOTHING);
  }

  /** Sends the alert of a failed handshake, or else the notice that nothing follows. */
  void close() throws IOException {
    engine.closeOutbound();
    while (!engine.isOutboundDone()) {
      defer();
    }
    sendDeferred();
  }

  private long encrypt(ByteBuffer[] sources) throws SSLException {
    long left = 0;
    for (ByteBuffer source : sources) {
      left += source.remaining();
    }
    long taken = 0;
    int packetBytes = packetBytes();
    int records = (int) Math.min(recordsMax, Math.ceilDiv(left, PLAIN_BYTES_PER_RECORD));
    synchronized (deferred) {
      int bytes = deferred.size() + records * packetBytes + KEY_UPDATE_BYTES;
      outgoing = outgoing.capacity() < bytes ? ByteBuffer.allocate(bytes) : outgoing.clear();
      try {
        if (deferred.size() > 0) {
          outgoing.put(deferred.toByteArray());
          deferred.reset();
        }
        while (taken < left && outgoing.remaining() >= packetBytes) {
          SSLEngineResult result = engine.wrap(sources, outgoing);
          if (result.bytesProduced() == 0 || result.getStatus() != SSLEngineResult.Status.OK) {
            throw new SSLException("the TLS connection takes no more data: " + result.getStatus());
          }
          taken += result.bytesConsumed();
        }
      } finally {
        outgoing.flip();
      }
    }
    return taken;
  }

  private int packetBytes() {
    return engine.getSession().getPacketBufferSize();
  }
}
