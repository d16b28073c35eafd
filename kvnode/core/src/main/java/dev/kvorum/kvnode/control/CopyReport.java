package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.shard.replica.background.CopyProgress;

/**
 * A copy that runs on a node.
 *
 * @param millisLeft until all copies of its kind have ended there, as they take turns; for a step
 *     of a snapshot, until that one has. 0 if unknown
 */
public record CopyReport(long node, CopyProgress copy, long millisLeft) {}
