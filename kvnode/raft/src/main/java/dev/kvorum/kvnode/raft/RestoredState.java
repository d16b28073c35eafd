package dev.kvorum.kvnode.raft;

import java.util.List;

/**
 * The state from which a replica's core starts: for a replica of a new group the group's first
 * position, for one that joins a group nothing, after a restart its log.
 *
 * @param base where the retained log begins
 * @param baseMembership the membership at the base
 * @param membershipEntries the membership entries of the log after the base, in order
 * @param terms the first position of each term after the base, in order
 * @param lastIndex index of the last entry, or of the base
 * @param applied index up to which the state machine has applied; below the base's if its state is
 *     lost, so that it needs a snapshot
 */
public record RestoredState(
    LogPosition base,
    Membership baseMembership,
    List<Entry> membershipEntries,
    List<LogPosition> terms,
    long lastIndex,
    long applied,
    HardState hardState) {}
