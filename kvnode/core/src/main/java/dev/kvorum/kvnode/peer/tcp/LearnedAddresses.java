package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerProbe;
import dev.kvorum.kvnode.system.OptionalThreads;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the addresses that dialing nodes report for themselves. Anybody could report anything
 * under any id, so this node probes the address first, and uses it only if the node answers there.
 */
final class LearnedAddresses implements PeerAcceptor.Neighbours {

  private static final System.Logger LOG = System.getLogger(LearnedAddresses.class.getName());

  private final LocalNode local;
  private final PeerProbe probe;
  private final Map<Long, PeerLink> links;

  /**
   * @param links the links to known nodes; others are ignored, as a removed node must not come back
   *     by dialing
   */
  LearnedAddresses(LocalNode local, PeerProbe probe, Map<Long, PeerLink> links) {
    this.local = local;
    this.probe = probe;
    this.links = links;
  }

  @Override
  public boolean isKnown(long node) {
    return links.containsKey(node);
  }

  @Override
  public void heard(PeerIdentity node, PeerAddress address) {
    Optional.ofNullable(links.get(node.node())).ifPresent(link -> heard(link, node, address));
  }

  private void heard(PeerLink link, PeerIdentity node, PeerAddress address) {
    if (node.boot() > local.bootSeen(node.node())) {
      link.requestPing(); // its earlier process may have ended without closing its connections
    }
    String name = "peer-probe-" + PeerIdentity.name(node.node());
    if (!link.hints().candidates().contains(address)
        && link.tryBeginProbe()
        && !OptionalThreads.tryStart(name, () -> probeAddress(link, node.node(), address))) {
      link.endProbe(); // the node reports its address again with its next connection
    }
  }

  private void probeAddress(PeerLink link, long node, PeerAddress address) {
    try {
      PeerIdentity there = probe.identify(address);
      if (there.node() == node && there.cluster().equals(local.identity().cluster())) {
        link.hint(hints -> hints.heard(address));
      }
    } catch (IOException e) {
      LOG.log(
          Level.DEBUG,
          () ->
              "node not found at its reported address node=%s address=%s because=\"%s\""
                  .formatted(PeerIdentity.name(node), address, e));
    } finally {
      link.endProbe();
    }
  }
}
