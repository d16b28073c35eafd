/**
 * {@code kv backup}: writes a cut of the cluster to a folder or to S3, reads it back, and restores
 * it.
 *
 * <pre>
 * PREFIX/CLUSTER/BACKUP/default/000001.ndjson.gz    rows in key order
 *                      /manifest.json               written after all parts
 *                      /verified.json               written after all was read back
 * PREFIX/increments/CLUSTER/BACKUP/INCREMENT/…      the same, with changed keys in no order
 * </pre>
 *
 * <p>{@link dev.kvorum.kvnode.cli.backup.BackupTarget} stores files, {@link
 * dev.kvorum.kvnode.cli.backup.BackupFolder} is one backup in it. All runs on the calling thread,
 * except the renewal of a cut and the requests that load rows. Failures are {@link
 * dev.kvorum.kvnode.cli.shell.CommandFailedException}s.
 */
@NullMarked
package dev.kvorum.kvnode.cli.backup;

import org.jspecify.annotations.NullMarked;
