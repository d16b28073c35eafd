/**
 * Raft, and nothing else: no thread, clock, random source, file, socket or log is in this package.
 *
 * <p>{@link dev.kvorum.kvnode.raft.RaftCore} is one replica of one group. <b>Calls go in</b>:
 * {@code tick}, {@code receive}, {@code propose}, {@code read}, {@code persisted}, {@code applied}
 * and so on. <b>One value comes out</b>: {@link dev.kvorum.kvnode.raft.Effects}, which the driver
 * takes after each turn and carries out. The contract:
 *
 * <ol>
 *   <li>{@code sendNow} may be sent at once, in order; the network may lose, duplicate and reorder
 *       messages.
 *   <li>{@code persist} is written in the order of its components and synced; then its {@code
 *       sendAfterSync} is sent and {@link dev.kvorum.kvnode.raft.RaftCore#persisted} is called with
 *       its {@code end}. One is under way at a time; everything that arrives meanwhile forms the
 *       next one, so the disk sets the batch size and no timer is needed.
 *   <li>{@code apply} is a range of entries that are committed and persisted here. The driver
 *       applies them in order, then calls {@link dev.kvorum.kvnode.raft.RaftCore#applied}. It may
 *       answer a read once the read's index is applied.
 *   <li>{@code fetches}, {@code snapshotsTo} and {@code chunks} concern data that is too large for
 *       memory; the driver answers each with a call.
 * </ol>
 *
 * <p>A replica is in one of four {@link dev.kvorum.kvnode.raft.Role}s, one file each; {@link
 * dev.kvorum.kvnode.raft.ReplicaState} holds the state that all roles share. {@link
 * dev.kvorum.kvnode.raft.Quorum} computes majorities, {@link dev.kvorum.kvnode.raft.VotingRules}
 * decides votes and {@link dev.kvorum.kvnode.raft.VoteTally} counts them. The leader's work is
 * split into {@link dev.kvorum.kvnode.raft.Replication} with a {@link
 * dev.kvorum.kvnode.raft.FollowerProgress} for each peer, {@link
 * dev.kvorum.kvnode.raft.LeadershipRounds}, which prove leadership for reads and leases, and {@link
 * dev.kvorum.kvnode.raft.LeadershipTransfer}.
 *
 * <p>A leader that is its group's only member, and has applied every entry that other members took
 * part in, serves reads without such a proof: {@link
 * dev.kvorum.kvnode.raft.RaftCore#isOnlyMemberWithAllApplied}.
 *
 * <p>An idle group becomes quiescent ({@link dev.kvorum.kvnode.raft.Quiescence}): all members have
 * agreed that they have the whole log, nothing is sent, no tick is needed and there is no lease
 * (safety rule 6). The driver then only has to tell the core when the node of another member is
 * lost.
 *
 * <p>Paper: Ongaro and Ousterhout, <i>In Search of an Understandable Consensus Algorithm</i>
 * (2014); thesis: Ongaro, <i>Consensus: Bridging Theory and Practice</i> (2014).
 */
package dev.kvorum.kvnode.raft;
