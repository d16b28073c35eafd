/**
 * What a node sees of the other nodes: one-way Raft messages, requests with replies, and the
 * reasons for which a node is refused. It has no sockets and no threads, and makes no Raft
 * decisions.
 *
 * <p>Enters: {@link dev.kvorum.kvnode.peer.Peers} (messages, requests) and {@link
 * dev.kvorum.kvnode.peer.AddressBook} (hints). Leaves: {@link dev.kvorum.kvnode.peer.PeerEvents}
 * and {@link dev.kvorum.kvnode.peer.RequestHandler}. {@link dev.kvorum.kvnode.peer.PeerRequestKind}
 * lists all requests.
 *
 * <p>The package {@code tcp} implements these interfaces with sockets, and the simulation without.
 */
package dev.kvorum.kvnode.peer;
