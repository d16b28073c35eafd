package dev.kvorum.kvnode.shard.machine.register;

import java.util.Map;

/**
 * Where a leaderless replica stands in its own {@link KeyJournal}, and in those of the others.
 *
 * @param end after its newest entry
 * @param followed by id of another replica: this one has all that the other had at this position
 */
public record JournalState(JournalPosition end, Map<Long, JournalPosition> followed) {}
