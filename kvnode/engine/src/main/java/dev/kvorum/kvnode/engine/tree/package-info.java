/**
 * An immutable ordered map from bytes to bytes, a B+tree whose versions share their nodes.
 *
 * <p>Merging the {@link dev.kvorum.kvnode.engine.tree.SortedChanges} of a batch makes a new {@link
 * dev.kvorum.kvnode.engine.tree.Tree}. The old one remains a complete snapshot of the state before.
 * {@code memory} keeps all pairs in a tree; {@code buffered} keeps unflushed changes in one.
 *
 * <p>Threads: any thread may read any version. There are no locks, threads or files.
 */
package dev.kvorum.kvnode.engine.tree;
