package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.tls.LiveTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The other side of a lane, controlled by a test: it completes the handshake, then reads and writes
 * only what the test tells it to.
 */
final class ScriptedPeer implements AutoCloseable {

  private final PeerIdentity peerIdentity;
  private final ServerSocketChannel server;
  private final Optional<LiveTls> tls = OverBothChannels.tls();
  private final Map<Hello.Purpose, BlockingQueue<PeerChannel>> accepted = new ConcurrentHashMap<>();

  ScriptedPeer(long node) throws IOException {
    this.peerIdentity = TestPeer.member(node, 1);
    this.server = ServerSocketChannel.open();
    server.bind(new InetSocketAddress("127.0.0.1", 0));
    for (Hello.Purpose purpose : Hello.Purpose.values()) {
      accepted.put(purpose, new LinkedBlockingQueue<>());
    }
    Thread.ofPlatform().daemon().start(this::acceptAll);
  }

  PeerAddress address() {
    return new PeerAddress("127.0.0.1", server.socket().getLocalPort());
  }

  /** The next connection for the purpose, after the handshake. */
  PeerChannel next(Hello.Purpose purpose) throws InterruptedException {
    PeerChannel channel = accepted.get(purpose).poll(5, TimeUnit.MINUTES);
    if (channel == null) {
      throw new AssertionError("nobody dialed for " + purpose);
    }
    return channel;
  }

  /** Reads until there is a frame. */
  static Frame read(ByteChannel channel) throws IOException {
    ByteBuffer header = Frames.buffer(Frame.HEADER_BYTES);
    fill(channel, header);
    int bytes = Frame.bytesOf(header.flip(), Frame.BYTES_MAX);
    ByteBuffer frame = Frames.buffer(bytes).put(header);
    fill(channel, frame);
    return Frame.next(frame.flip(), Frame.BYTES_MAX).orElseThrow();
  }

  static void write(ByteChannel channel, byte[] frame) throws IOException {
    ByteBuffer out = ByteBuffer.wrap(frame);
    while (out.hasRemaining()) {
      channel.write(out);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (BlockingQueue<PeerChannel> queue : accepted.values()) {
      for (PeerChannel channel : queue) {
        channel.close();
      }
    }
  }

  private void acceptAll() {
    while (server.isOpen()) {
      try {
        greet(server.accept());
      } catch (IOException e) {
        // The dialing side has closed the connection, or the test is over.
      }
    }
  }

  private void greet(SocketChannel socket) throws IOException {
    PeerChannel channel =
        PeerChannel.accepted(socket, tls.map(own -> own::acceptPeer), Duration.ZERO);
    Hello hello = HelloCodec.hello(read(channel));
    var answer =
        new Hello(
            peerIdentity,
            hello.purpose(),
            hello.self().node(),
            FeatureLevel.OLDEST,
            Optional.empty());
    write(channel, Frames.hello(answer));
    accepted.get(hello.purpose()).add(channel);
  }

  private static void fill(ByteChannel channel, ByteBuffer buffer) throws IOException {
    while (buffer.hasRemaining()) {
      if (channel.read(buffer) < 0) {
        throw new IOException("ended");
      }
    }
  }
}
