package dev.kvorum.kvnode.peer;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.tls.LiveTls;
import java.util.Optional;

/**
 * This node's identity, addresses and limits on the peer network.
 *
 * @param identity this node's identity at its start
 * @param bind the address to listen on; port 0 picks a free one
 * @param advertised the host that other nodes are told; if empty, they use the address of the
 *     connection
 * @param level the newest feature level that this build supports
 * @param tls empty if this node has none
 */
public record PeerSettings(
    PeerIdentity identity,
    PeerAddress bind,
    String advertised,
    int level,
    PeerLimits limits,
    Optional<LiveTls> tls,
    HeapBudget heap) {}
