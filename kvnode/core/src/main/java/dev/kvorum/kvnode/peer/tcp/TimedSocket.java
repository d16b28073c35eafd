package dev.kvorum.kvnode.peer.tcp;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/** A blocking socket whose reads may have a timeout, and whose first bytes can be looked at. */
final class TimedSocket implements ByteChannel {

  private static final int PEEKED_BYTES = 2;

  private final SocketChannel channel;
  private ByteBuffer peeked = ByteBuffer.allocate(0);
  private boolean timed;

  TimedSocket(SocketChannel channel) {
    this.channel = channel;
  }

  SocketChannel channel() {
    return channel;
  }

  /**
   * @param timeout of each read; zero for none. With one, only buffers on the heap can be read into
   */
  void setReadTimeout(Duration timeout) throws IOException {
    channel.socket().setSoTimeout(Math.toIntExact(timeout.toMillis()));
    timed = !timeout.isZero();
  }

  /** The first two bytes of the connection, which reads still return. To be called once. */
  byte[] peek() throws IOException {
    byte[] first = channel.socket().getInputStream().readNBytes(PEEKED_BYTES);
    if (first.length < PEEKED_BYTES) {
      throw new EOFException("the connection ended before an answer");
    }
    peeked = ByteBuffer.wrap(first);
    return first;
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    if (peeked.hasRemaining()) {
      into.put(peeked.get());
      return 1;
    }
    if (!timed) {
      return channel.read(into);
    }
    int bytes =
        channel
            .socket()
            .getInputStream()
            .read(into.array(), into.arrayOffset() + into.position(), into.remaining());
    into.position(into.position() + Math.max(0, bytes));
    return bytes;
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    return channel.write(bytes);
  }

  @Override
  public boolean isOpen() {
    return channel.isOpen();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
