package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The possible addresses of one node. Any may be outdated, so they are tried in turn.
 *
 * @param told from the cluster map or this node's configuration
 * @param found where this node found it, among the addresses that its configuration or Kubernetes
 *     names
 * @param heard reported by a connection under that node's id, and verified by a probe
 */
record AddressHints(
    Optional<PeerAddress> told, Optional<PeerAddress> found, Optional<PeerAddress> heard) {

  static final AddressHints NONE =
      new AddressHints(Optional.empty(), Optional.empty(), Optional.empty());

  AddressHints told(PeerAddress address) {
    return new AddressHints(Optional.of(address), found, heard);
  }

  AddressHints found(PeerAddress address) {
    return new AddressHints(told, Optional.of(address), heard);
  }

  AddressHints heard(PeerAddress address) {
    return new AddressHints(told, found, Optional.of(address));
  }

  /** Trusted addresses, which no unknown client can have set: answers from there count. */
  List<PeerAddress> known() {
    return Stream.of(told, found).flatMap(Optional::stream).distinct().toList();
  }

  /** All addresses, the one from the map or configuration first. */
  List<PeerAddress> candidates() {
    return Stream.of(told, found, heard).flatMap(Optional::stream).distinct().toList();
  }
}
