package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.tls.LiveTls;
import dev.kvorum.kvnode.tls.TlsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Opens connections to other nodes, with TLS if this node has it. Where TLS is only preferred and
 * the other node answers without it, it dials again without.
 *
 * @param timeout of a dial, and of each wait in the TLS handshake
 */
record PeerDialer(Optional<LiveTls> tls, Duration timeout) {

  PeerChannel dial(PeerAddress address) throws IOException {
    return dial(address, Hello.Purpose.SWIFT, _ -> {});
  }

  /**
   * @param opened gets each socket before it connects, so that another thread can close it
   */
  PeerChannel dial(PeerAddress address, Hello.Purpose lane, Consumer<SocketChannel> opened)
      throws IOException {
    try {
      return dial(address, lane, tls, opened);
    } catch (NoTlsException e) {
      if (isTlsRequired()) {
        throw e;
      }
      return dial(address, lane, Optional.empty(), opened);
    }
  }

  boolean isTlsRequired() {
    return tls.filter(own -> own.mode() == TlsSettings.Mode.REQUIRED).isPresent();
  }

  private PeerChannel dial(
      PeerAddress address,
      Hello.Purpose lane,
      Optional<LiveTls> with,
      Consumer<SocketChannel> opened)
      throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      opened.accept(channel);
      if (lane != Hello.Purpose.BULK) {
        PeerChannel.limitSendBuffer(channel);
      }
      channel
          .socket()
          .connect(
              new InetSocketAddress(address.host(), address.port()),
              Math.toIntExact(timeout.toMillis()));
      return with.isPresent()
          ? PeerChannel.dialed(channel, with.get().dialPeer(), timeout)
          : PeerChannel.plain(channel);
    } catch (IOException | RuntimeException e) {
      Connection.closeQuietly(channel);
      throw e;
    }
  }
}
