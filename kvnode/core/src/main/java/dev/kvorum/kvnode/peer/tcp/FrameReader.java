package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerCounters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Optional;

/** Splits the bytes of a connection into frames. */
final class FrameReader {

  /** Handles a frame, whose body is valid only during the call. */
  @FunctionalInterface
  interface Sink {
    void accept(Frame frame) throws IOException;
  }

  private static final int BUFFER_BYTES = 64 << 10;

  private final PeerCounters counters;
  private final FrameBuffers buffers = new FrameBuffers(BUFFER_BYTES);
  private ByteBuffer buffer = buffers.take(BUFFER_BYTES);

  FrameReader(PeerCounters counters) {
    this.counters = counters;
  }

  /** Reads until the other side closes the connection; an end within a frame is an error. */
  void readAll(ReadableByteChannel channel, Sink sink) throws IOException {
    for (int read = channel.read(buffer); read >= 0; read = channel.read(buffer)) {
      counters.bytesIn.add(read);
      buffer.flip();
      for (Optional<Frame> frame = next(); frame.isPresent(); frame = next()) {
        counters.framesIn.increment();
        sink.accept(frame.get());
      }
      makeRoom();
    }
    if (buffer.position() > 0) {
      throw new ProtocolException("the connection ended within a frame");
    }
  }

  private Optional<Frame> next() throws ProtocolException {
    return Frame.next(buffer, Frame.BYTES_MAX);
  }

  /**
   * Grows the buffer for a larger frame and shrinks it afterwards, so that idle lanes use little
   * memory.
   */
  private void makeRoom() throws ProtocolException {
    int wanted = BUFFER_BYTES;
    if (buffer.remaining() >= Frame.HEADER_BYTES) {
      wanted = Math.max(wanted, Frame.bytesOf(buffer, Frame.BYTES_MAX));
    }
    if (wanted == buffer.capacity() || (wanted < buffer.capacity() && buffer.hasRemaining())) {
      buffer.compact();
    } else {
      buffer = buffers.take(wanted).put(buffer.compact().flip());
    }
  }
}
