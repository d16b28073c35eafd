package dev.kvorum.kvnode.identity;

import dev.kvorum.kvnode.config.HostText;
import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.peer.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The address that this node tells others to reach it at: a hint, which they correct by the address
 * that they see.
 *
 * @param port that it listens on
 */
public record AdvertisedAddress(NodeConfig config, long node, int port) {

  /**
   * @param found its own address among those of {@code form}, if the formation has found it
   * @param known the cluster as it was at the last stop
   */
  public PeerAddress resolve(Optional<PeerAddress> found, Optional<ClusterState> known) {
    if (!config.advertise().isEmpty()) {
      return new PeerAddress(config.advertise(), port);
    }
    return found
        .or(() -> before(known).filter(this::isToForm))
        .or(() -> HostText.isWildcard(config.host()) ? toward(known) : Optional.empty())
        .orElseGet(() -> new PeerAddress(config.host(), port));
  }

  /** An address of {@code join} doesn't count: other nodes may have it by now. */
  private boolean isToForm(PeerAddress address) {
    return config.form().filter(plan -> plan.nodes().contains(address)).isPresent();
  }

  private Optional<PeerAddress> before(Optional<ClusterState> known) {
    return known
        .flatMap(state -> state.node(node))
        .flatMap(info -> PeerAddress.parse(info.address()));
  }

  /**
   * The local address from which the machine would reach the first other node. Wildcard addresses
   * are skipped, as nodes of 0.1.0 may have registered them; a loopback address counts only if
   * there is no other.
   */
  private Optional<PeerAddress> toward(Optional<ClusterState> known) {
    List<NodeInfo> nodes = known.map(ClusterState::nodes).orElse(List.of());
    Stream<PeerAddress> others =
        nodes.stream()
            .filter(info -> info.id() != node)
            .flatMap(info -> PeerAddress.parse(info.address()).stream());
    List<InetAddress> from =
        Stream.concat(others, config.peerHints().stream())
            .filter(other -> !HostText.isWildcard(other.host()))
            .flatMap(other -> route(other).stream())
            .toList();
    return from.stream()
        .filter(address -> !address.isLoopbackAddress())
        .findFirst()
        .or(() -> from.stream().findFirst())
        .map(address -> new PeerAddress(address.getHostAddress(), port));
  }

  /** Looks the route up in the operating system; nothing is sent. */
  private static Optional<InetAddress> route(PeerAddress other) {
    try (var socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(other.host(), other.port()));
      return Optional.of(socket.getLocalAddress()).filter(local -> !local.isAnyLocalAddress());
    } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
      return Optional.empty(); // unknown host, or no route
    }
  }
}
