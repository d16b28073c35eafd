package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerRefusal;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** The handshake on accepted connections: {@link LocalNode} decides who is admitted. */
final class InboundHandshakes {

  private static final System.Logger LOG = System.getLogger(InboundHandshakes.class.getName());

  private final LocalNode local;
  private final RefusalLog byThisNode = new RefusalLog();
  private final RefusalLog byOthers = new RefusalLog();
  private final RefusalLog byAddress = new RefusalLog();

  InboundHandshakes(LocalNode local) {
    this.local = local;
  }

  /** Does the TLS handshake, if the other side begins one. Empty if the connection is finished. */
  Optional<PeerChannel> open(SocketChannel socket) throws IOException {
    long address = socket.socket().getInetAddress().hashCode();
    try {
      PeerChannel channel =
          PeerChannel.accepted(
              socket, local.tls().map(tls -> tls::acceptPeer), local.limits().handshake());
      byAddress.forget(address);
      return Optional.of(channel);
    } catch (NoTlsException e) {
      var refusal = new PeerRefusal(PeerRefusal.Reason.PROTOCOL, String.valueOf(e.getMessage()));
      Handshake.send(PeerChannel.plain(socket), refusal);
      return Optional.empty();
    } catch (SSLException e) {
      local.counters().refusals.increment();
      var failure = new PeerRefusal(PeerRefusal.Reason.NEEDS_TLS, String.valueOf(e.getMessage()));
      boolean isNews = byAddress.isNews(address, failure);
      LOG.log(
          isNews ? Level.WARNING : Level.DEBUG,
          () -> line("TLS handshake on the peer port failed", socket.socket(), failure.because()));
      return Optional.empty();
    }
  }

  /** Returns the hello of an admitted node; empty if the connection is finished. */
  Optional<Hello> handshake(PeerChannel channel) throws IOException {
    try {
      Hello hello = Handshake.receiveHello(channel, local.limits());
      if (!channel.hasTls() && local.dialer().isTlsRequired()) {
        refuse(channel, hello, PeerAdmission.needsTls());
        return Optional.empty();
      }
      if (hello.purpose() == Hello.Purpose.PROBE) {
        Handshake.send(channel, local.hello(Hello.Purpose.PROBE, hello.self().node()));
        return Optional.empty();
      }
      return admit(channel, hello);
    } catch (ProtocolException e) {
      // Port scans are common and no reason for a warning; a node of another version gets the
      // reason.
      local.counters().protocolErrors.increment();
      LOG.log(
          Level.DEBUG,
          () ->
              line(
                  "invalid data on the peer port",
                  channel.socket(),
                  String.valueOf(e.getMessage())));
      Handshake.send(
          channel, new PeerRefusal(PeerRefusal.Reason.PROTOCOL, String.valueOf(e.getMessage())));
      return Optional.empty();
    }
  }

  /**
   * Closes a connection to make room for newer ones. Sends no reason: a client that reads nothing
   * would block this thread, which accepts all connections.
   */
  void closeToMakeRoom(SocketChannel channel) {
    local.counters().refusals.increment();
    LOG.log(
        Level.DEBUG,
        () ->
            line(
                "peer connection dropped",
                channel.socket(),
                "too many connections of unknown nodes"));
    Connection.closeQuietly(channel);
  }

  /**
   * The dialing side refuses this node. It may be anybody, so the refusal is only logged: if it is
   * true, this node gets the same answer when it dials.
   */
  void refusedBy(long node, PeerChannel channel, PeerRefusal peerRefusal) {
    local.counters().refusals.increment();
    log(byOthers, "peer refuses this node", node, channel, peerRefusal);
  }

  /** Why this node last refused the other one; empty if it has admitted it since. */
  Optional<PeerRefusal> refused(long node) {
    return byThisNode.latest(node);
  }

  private Optional<Hello> admit(PeerChannel channel, Hello hello) throws IOException {
    long node = hello.self().node();
    try {
      local.admit(hello, channel.remoteHost());
    } catch (RefusedException e) {
      refuse(channel, hello, e.refusal());
      return Optional.empty();
    }
    byThisNode.forget(node);
    Handshake.send(channel, local.hello(hello.purpose(), node));
    return Optional.of(hello);
  }

  private void refuse(PeerChannel channel, Hello hello, PeerRefusal refusal) throws IOException {
    local.counters().refusals.increment();
    log(byThisNode, "peer refused", hello.self().node(), channel, refusal);
    Handshake.send(channel, refusal);
  }

  /** Logs a refusal once, and its repetitions at DEBUG. */
  private static void log(
      RefusalLog before, String what, long node, PeerChannel channel, PeerRefusal peerRefusal) {
    Level level = before.isNews(node, peerRefusal) ? peerRefusal.level() : Level.DEBUG;
    String who = what + " node=" + PeerIdentity.name(node);
    LOG.log(
        level,
        () -> line(who, channel.socket(), peerRefusal.reason() + ": " + peerRefusal.because()));
  }

  static String line(String what, Socket socket, String because) {
    return "%s from=%s because=\"%s\"".formatted(what, socket.getRemoteSocketAddress(), because);
  }
}
