package dev.kvorum.kvnode.config;

import dev.kvorum.kvnode.engine.rocksdb.RocksDbOptions;
import dev.kvorum.kvnode.peer.PeerAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds values that are probably mistakes. The node still starts with them, because each is right
 * in some setup: a proxy may forward to loopback, or only the other machines may know a name.
 */
public final class SettingWarnings {

  private final NodeConfig config;
  private final Function<String, Optional<InetAddress>> resolver;

  SettingWarnings(NodeConfig config, Function<String, Optional<InetAddress>> resolver) {
    this.config = config;
    this.resolver = resolver;
  }

  /** One line for each value. This may wait for a name server. */
  public static List<String> of(NodeConfig config) {
    return new SettingWarnings(config, SettingWarnings::resolve).lines();
  }

  List<String> lines() {
    return Stream.of(
            loopbackHost(),
            unreachableAdvertise(),
            smallMemory("block-cache", config.blockCacheBytes()),
            smallMemory("write-buffers", config.writeBufferBytes()))
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<String> loopbackHost() {
    return warningIf(
        isLoopback(config.host()) && (isRemote(config.advertisedHost()) || hasRemotePeers()),
        "host",
        "is a loopback address, so other machines can't reach this node: set it to an address of"
            + " this machine, or to 0.0.0.0 for all");
  }

  private Optional<String> unreachableAdvertise() {
    if (config.advertise().isEmpty()) {
      return Optional.empty();
    }
    Optional<InetAddress> address = resolver.apply(config.advertise());
    return warningIf(
        address.isEmpty() || (address.get().isLoopbackAddress() && hasRemotePeers()),
        "advertise",
        "is %s on this machine: check that the other nodes reach this node by it"
            .formatted(address.isEmpty() ? "an unknown name" : "a loopback address"));
  }

  private Optional<String> smallMemory(String name, long bytes) {
    return warningIf(
        bytes < RocksDbOptions.MEMORY_BYTES_MIN,
        name,
        "is less than the 1Mi that RocksDB takes at least: write the size with its unit, as 64Mi");
  }

  private Optional<String> warningIf(boolean applies, String name, String reason) {
    return applies ? Optional.of(config.sources().describe(name) + " " + reason) : Optional.empty();
  }

  private boolean hasRemotePeers() {
    return config.peerHints().stream().map(PeerAddress::host).anyMatch(this::isRemote);
  }

  private boolean isRemote(String host) {
    return !HostText.isWildcard(host) && !isLoopback(host);
  }

  private boolean isLoopback(String host) {
    return resolver.apply(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  private static Optional<InetAddress> resolve(String host) {
    try {
      return Optional.of(InetAddress.getByName(host));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
