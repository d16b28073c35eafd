/**
 * Packs the parts of backups as gzip files (RFC 1951 and 1952). Nothing here unpacks: the JDK does,
 * so each backup that is read back has passed an independent decoder.
 */
@NullMarked
package dev.kvorum.kvnode.cli.gzip;

import org.jspecify.annotations.NullMarked;
