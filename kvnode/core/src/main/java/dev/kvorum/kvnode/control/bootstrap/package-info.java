/**
 * Forms one cluster, exactly once, of nodes that were all told the same list of addresses ({@code
 * --form}; safety rule 1).
 *
 * <ol>
 *   <li>Each node with an empty disk asks at every address, again and again, which node is there
 *       and what it was told: {@link dev.kvorum.kvnode.control.bootstrap.BootstrapStatus}. The
 *       question changes nothing on the node that answers, so no stranger who reaches the port can
 *       form, change or end anything by it.
 *   <li>The node whose own id answers at the first address writes the {@link
 *       dev.kvorum.kvnode.meta.map.BootstrapRecord}, once all the others have said in one round
 *       that their disks are empty, that they were told the same, and that they see this node
 *       there.
 *   <li>The record is durable on that node before any other hears of it. Each node that it names
 *       gets it as the answer to its next question, from any node that has it, and keeps it, too.
 *   <li>A node that no record names, as its disk was wiped, asks to join ({@link
 *       dev.kvorum.kvnode.control.JoinClient}).
 * </ol>
 *
 * <p>No two nodes write a record, even if both take themselves for the first. Each counts only
 * answers to what it asked while it took itself for the first without a break, and meanwhile tells
 * others that it follows none of them. So each of two such nodes must have answered the other
 * before its own time began, and that can't be true of both.
 *
 * <p>{@link dev.kvorum.kvnode.control.bootstrap.BootstrapRules} decides and is pure. {@link
 * dev.kvorum.kvnode.control.bootstrap.ClusterFormation} asks, on the thread {@code
 * kvorum-bootstrap}, which ends with the node's membership. {@link
 * dev.kvorum.kvnode.control.bootstrap.BootstrapResponder} answers, on the threads of connections,
 * as long as the node runs.
 */
package dev.kvorum.kvnode.control.bootstrap;
