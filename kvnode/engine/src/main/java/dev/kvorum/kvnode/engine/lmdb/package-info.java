/**
 * The engine on LMDB, a copy-on-write B+tree in a memory-mapped file. Only this package imports
 * org.lmdbjava.
 *
 * <p>LMDB has to sync every transaction, otherwise a power cut may damage the file. So changes are
 * buffered above it ({@code engine.buffered}) and each flush is one synced transaction: first the
 * pages, then the page with the new root. The file is never written through the map, so a full disk
 * is an error and not a SIGBUS.
 *
 * <p>LMDB limits keys to 511 bytes. {@code LongKeySpace} splits longer ones and keeps byte order.
 *
 * <p>The map takes address space, but neither memory nor disk. It can't grow while a view is open,
 * so it is as large as the volume from the beginning: see {@code LmdbTables}.
 *
 * <p>Threads: each reader needs a slot of LMDB's reader table, which belongs to a transaction here
 * and not to a thread. Gets take their transactions from a pool. LMDB can't reuse the pages that an
 * open view sees, so the file grows as long as the view is open.
 */
package dev.kvorum.kvnode.engine.lmdb;
