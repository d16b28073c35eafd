/**
 * Stores backups in S3, or in a store with its API. This package is a jar of its own in {@code
 * lib/s3}, beside the AWS SDK: the node's image has neither.
 */
@NullMarked
package dev.kvorum.kvnode.cli.backup.s3;

import org.jspecify.annotations.NullMarked;
