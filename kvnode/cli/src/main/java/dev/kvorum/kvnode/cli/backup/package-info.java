/**
 * {@code kv backup}: writes a cut of the cluster to a folder or to S3, reads it back, and restores
 * it.
 *
 * <pre>
 * PREFIX/CLUSTER/BACKUP/default/000001.ndjson.gz    rows in key order
 *                      /manifest.json               written after all parts
 *                      /verified.json               written after all was read back
 * PREFIX/increments/CLUSTER/BACKUP/INCREMENT/…      the same, with changed keys in no order
 * PREFIX/damaged/CLUSTER/BACKUP.ID                  names a point whose mark says "damaged"
 * </pre>
 *
 * <p>{@link dev.kvorum.kvnode.cli.backup.BackupTarget} stores files, {@link
 * dev.kvorum.kvnode.cli.backup.BackupFolder} is one backup in it, and {@link
 * dev.kvorum.kvnode.cli.backup.Catalog} says which belong together. Requests and packing run on
 * several threads; all decisions are made on the calling one. Failures are {@link
 * dev.kvorum.kvnode.cli.shell.CommandFailedException}s.
 */
@NullMarked
package dev.kvorum.kvnode.cli.backup;

import org.jspecify.annotations.NullMarked;
