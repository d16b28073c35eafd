package dev.kvorum.chaos.schedule;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * The observed state of a cluster at one moment.
 *
 * @param nodes names of those that run, in order
 * @param leaders by shard, the name of the node that leads it; without those whose leader is
 *     unknown
 * @param activities words for the current activities, in lower case: {@code reshard}, {@code
 *     splitting}, {@code draining}
 */
public record ClusterSnapshot(
    List<String> nodes, SortedMap<Long, String> leaders, Set<String> activities) {}
