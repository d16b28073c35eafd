/**
 * Lets scans jump over deleted keys, with any engine.
 *
 * <p>An engine keeps a deletion until a flush or compaction drops it, and a scan walks over each.
 * The scan for the first job of a queue would walk over all finished jobs. So a scan that has
 * walked over deletions records the range between its two pairs as a <em>gap</em>, and later scans
 * leave that range out. A put splits the gap that contains its key.
 *
 * <p>Gaps are a cache on the heap and never change a result. Threads: the applying thread splits
 * them, and any reader adds them.
 */
package dev.kvorum.kvnode.engine.gaps;
