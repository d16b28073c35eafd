/**
 * Time as a node sees it; docs/internals/time.md has the rules. {@code Clock} is what all other
 * parts read, and the simulation has its own. {@code ClusterClock} follows the date of a majority
 * of the nodes. {@code AbsenceWatch} decides whether the node was away, and {@code TimeAway} lists
 * what each part does then.
 *
 * <p>Enters: the machine's clocks, and the dates in the answers to pings. Leaves: readings of time.
 * Any thread may read them.
 */
package dev.kvorum.kvnode.clock;
