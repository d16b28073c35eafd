package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.tls.TlsChannel;
import java.io.IOException;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * The bytes of a connection between two nodes, with or without TLS. One thread may read while
 * another writes, and any may close.
 */
final class PeerChannel implements ByteChannel {

  /**
   * Limits the data in the kernel's buffer, where urgent messages can't overtake: a heartbeat waits
   * for 2 ms at 1 Gbit/s, and one lane still carries 128 MB/s over a round trip of 2 ms.
   */
  private static final int SEND_BUFFER_BYTES = 256 << 10;

  /** 64 KiB for each read and write of the socket. */
  private static final int RECORDS_MAX = 4;

  private final TimedSocket socket;
  private final Optional<TlsChannel> tls;
  private final ByteChannel bytes;

  private PeerChannel(TimedSocket socket, Optional<TlsChannel> tls) {
    this.socket = socket;
    this.tls = tls;
    bytes = tls.isPresent() ? tls.get() : socket;
  }

  static PeerChannel plain(SocketChannel channel) throws IOException {
    return new PeerChannel(tuned(channel), Optional.empty());
  }

  /**
   * The dialing side's handshake.
   *
   * @throws NoTlsException if the other node answers without TLS
   */
  static PeerChannel dialed(SocketChannel channel, SSLEngine engine, Duration timeout)
      throws IOException {
    TimedSocket socket = tuned(channel);
    socket.setReadTimeout(timeout);
    var tls = new TlsChannel(engine, socket, RECORDS_MAX);
    tls.beginHandshake();
    byte[] first = socket.peek();
    if (!isTls(first) && (first[0] != TlsChannel.ALERT || first[1] != TlsChannel.VERSION)) {
      throw new NoTlsException();
    }
    tls.handshake();
    return new PeerChannel(socket, Optional.of(tls));
  }

  /**
   * The accepting side's handshake, if the first two bytes begin one. No {@link Hello} does: they
   * would be a length of 790.
   *
   * @param engines empty if this node has no TLS
   * @throws NoTlsException if the other node begins with TLS, and this one has none
   */
  static PeerChannel accepted(
      SocketChannel channel, Optional<Supplier<SSLEngine>> engines, Duration timeout)
      throws IOException {
    limitSendBuffer(channel);
    TimedSocket socket = tuned(channel);
    socket.setReadTimeout(timeout);
    if (!isTls(socket.peek())) {
      return new PeerChannel(socket, Optional.empty());
    }
    var tls = new TlsChannel(engines.orElseThrow(NoTlsException::new).get(), socket, RECORDS_MAX);
    tls.handshake();
    return new PeerChannel(socket, Optional.of(tls));
  }

  static boolean isTls(byte[] first) {
    return first[0] == TlsChannel.HANDSHAKE && first[1] == TlsChannel.VERSION;
  }

  private static TimedSocket tuned(SocketChannel channel) throws IOException {
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    return new TimedSocket(channel);
  }

  /**
   * For all but the sender of a bulk lane. There the kernel sizes the buffer by the distance: this
   * limit would allow about 10 MB/s at a round trip of 40 ms.
   */
  static void limitSendBuffer(SocketChannel channel) throws IOException {
    channel.setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES);
  }

  boolean hasTls() {
    return tls.isPresent();
  }

  /** Whether the other node has ended its output in order, which only TLS tells from a crash. */
  boolean isHalfClosed() {
    return tls.filter(TlsChannel::isClosedByPeer).isPresent();
  }

  String remoteHost() {
    return socket().getInetAddress().getHostAddress();
  }

  /** For its addresses. */
  Socket socket() {
    return socket.channel().socket();
  }

  /** As {@link TimedSocket#setReadTimeout}. */
  void setReadTimeout(Duration timeout) throws IOException {
    socket.setReadTimeout(timeout);
  }

  /** Tells the other node that nothing follows. For the writing thread. */
  void shutdownOutput() throws IOException {
    if (tls.isPresent()) {
      tls.get().shutdownOutput();
    }
    socket.channel().shutdownOutput();
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    return bytes.read(into);
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    return bytes.write(from);
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
