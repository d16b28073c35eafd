package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.cpu.AdaptiveYield;
import dev.kvorum.kvnode.peer.PeerCounters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.util.function.Consumer;

/**
 * A socket with a {@link SendQueue}: one thread writes, another reads, any thread may offer
 * messages or close.
 */
final class Connection {

  private final PeerChannel channel;
  private final SendQueue sendQueue;
  private final PeerCounters counters;

  Connection(PeerChannel channel, SendQueue sendQueue, PeerCounters counters) {
    this.channel = channel;
    this.sendQueue = sendQueue;
    this.counters = counters;
  }

  PeerChannel channel() {
    return channel;
  }

  SendQueue sendQueue() {
    return sendQueue;
  }

  /**
   * Writes queued messages until {@link OutgoingMessage.Signal#FINISH}, or until an exception,
   * which a close also causes.
   */
  void writeAll() throws IOException {
    var writer = new FrameWriter(counters);
    var adaptiveYield = new AdaptiveYield();
    while (!writer.isFinished()) {
      sendQueue.await();
      // Lets the sending threads run first, so that their next messages join this write
      // (measured: 35 to 64 of 64 requests in flight instead of 12 to 26).
      adaptiveYield.run();
      sendQueue.drain(writer::add);
      adaptiveYield.noteBatch(writer.size());
      while (!writer.isEmpty() && !writer.isFinished()) {
        write(writer.assemble());
        sendQueue.release(writer.takenBytes());
        sendQueue.drain(writer::add);
      }
    }
    channel.shutdownOutput();
  }

  void readAll(FrameReader.Sink sink) throws IOException {
    new FrameReader(counters).readAll(channel, sink);
  }

  /** Closes both directions at once and passes on unwritten messages. Idempotent. */
  void close(Consumer<OutgoingMessage> unsent) {
    sendQueue.close(unsent);
    closeQuietly(channel);
  }

  /** A failed close releases the socket too, so the exception is only logged. */
  static void closeQuietly(Channel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      System.getLogger(Connection.class.getName())
          .log(
              System.Logger.Level.DEBUG,
              () -> "closing a peer socket failed: " + new UncheckedIOException(e));
    }
  }

  private void write(ByteBuffer bytes) throws IOException {
    counters.bytesOut.add(bytes.remaining());
    while (bytes.hasRemaining()) {
      channel.write(bytes);
      counters.writes.increment();
    }
  }
}
