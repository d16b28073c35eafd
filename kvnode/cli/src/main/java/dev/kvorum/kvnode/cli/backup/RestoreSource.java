package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.engine.ByteProgress;
import java.io.IOException;
import java.util.function.LongFunction;

/** What a {@link Restore} makes a keyspace from: a backup, or the cut of a running cluster. */
interface RestoreSource {
  /** Has the name and the settings of the original. */
  CutKeyspace keyspace();

  /** The date of the rows. */
  long atMillis();

  long highestVersion();

  /** Whether the rows come from a running cluster. */
  boolean isLive();

  /** The progress after so many rows. */
  LongFunction<ByteProgress> progress();

  /** Gives each key once. */
  void read(BackupReader.RowSink sink) throws IOException, DamagedBackupException;
}
