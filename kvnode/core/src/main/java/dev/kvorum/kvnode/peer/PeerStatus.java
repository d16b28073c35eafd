package dev.kvorum.kvnode.peer;

import java.util.List;
import java.util.Optional;

/**
 * The state of the connection to another node, for operators.
 *
 * @param boot the highest boot counter seen from it, 0 if none
 * @param addresses the addresses that are tried
 * @param lane the state of the swift lane to it
 * @param refusedHere why this node last refused it; empty if it has admitted it since
 * @param queuedBytes bytes that wait in the swift and the bulk lane together
 */
public record PeerStatus(
    long node,
    long boot,
    List<PeerAddress> addresses,
    LaneState lane,
    Optional<PeerRefusal> refusedHere,
    int openRequests,
    long queuedBytes) {}
