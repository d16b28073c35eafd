/**
 * Framed TCP between nodes, and the handshake that admits or refuses a node. A <i>lane</i> is a
 * connection between two nodes for one purpose. {@link dev.kvorum.kvnode.peer.tcp.PeerLanes}
 * implements the interfaces of the package above, and is the only public class here.
 *
 * <p>The path of a message: {@code PeerLanes.send} finds the {@code PeerLink} of the node, which
 * picks one of two {@code PeerLane}s: swift, or bulk for snapshots and large requests. The {@code
 * LaneSession} of the open connection adds the message to a {@code SendQueue}. The lane's thread
 * drains the queue, {@code FrameWriter} encodes all of it, urgent messages first, and {@code
 * Connection} writes it at once. On the other node {@code FrameReader} splits the bytes into frames
 * and {@code AcceptedLane} passes the messages up. A reply returns on the connection of its
 * request, so the end of a connection ends all requests on it at once. Large replies are sent after
 * small ones; one that doesn't fit into the queue fails alone.
 *
 * <p>This batching sends the heartbeats of all shards between two nodes as one frame with one
 * write, as they gather in the queue while the lane's thread wakes; the same holds for the answers.
 * Each keeps its own shard, term and round to be acknowledged: a node that is up may have voted for
 * another leader in one group and not in the next (safety rule 6). Quiescent shards share one pulse
 * per pair of nodes, which acknowledges nothing.
 *
 * <p>{@code PeerChannel} hides whether a connection has TLS; its first two bytes tell. {@code
 * PeerDialer} begins with TLS if this node has it. A lane with TLS gets a new connection each day.
 *
 * <p>A connection begins with {@code Hello} in both directions; {@code PeerAdmission} decides
 * whether the nodes may talk, {@code Handshake} and {@code InboundHandshakes} carry it out. Every
 * frame has a checksum, see {@code Frame}; invalid bytes close the connection and have no other
 * effect. A node that is no member yet may send one request on a connection of its own, {@code
 * OneShotConnection}, which the layer above answers; Raft messages and members' requests are not
 * accepted there.
 *
 * <p>A certificate proves that the other side is some node of the cluster, but nothing proves which
 * one, and without TLS it may be anybody. So nothing received on an accepted connection stops this
 * node, or changes the boots and addresses that it knows of others. A refusal on a connection that
 * this node dialed may suspend it ({@code ClusterMembership}); then {@code PeerAdmissionPoller}
 * asks other nodes, above all the voters of meta.
 *
 * <p>Copies of a disk are refused in the handshake. {@code RunningTimes} has the running times by
 * which an old copy is recognized (safety rule 3), and {@code DiskCopies} keeps a clone out while
 * its original answers (rule 3a). Both learn from the answers to the pings of the layer above.
 *
 * <p>Threads, all platform threads: virtual ones cost about as much here, but heartbeats would wait
 * for carriers that are blocked in native code. Per lane one that dials and writes ({@code
 * peer-<node>-<lane>}) and one that reads replies; per accepted connection one that reads and calls
 * handlers ({@code peer-in-<port>}) and one that writes replies; {@code peer-accept}; {@code
 * peer-watch}, which closes lanes without answers; {@code peer-finder}, which looks for missing
 * nodes; {@code peer-one-shot-<address>} for a one-shot request; {@code peer-probe-<node>}, which
 * checks a reported address; {@code peer-admission} and one per address while this node is
 * suspended. All but the last four sleep while there is no traffic.
 */
package dev.kvorum.kvnode.peer.tcp;
