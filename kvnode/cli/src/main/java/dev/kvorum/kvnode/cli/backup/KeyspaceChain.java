package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.IncrementChain;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * One keyspace at one point, with the points that it builds on.
 *
 * @param links the newest first; the last has all keys. A full backup is its only link
 * @param rows too many until a chain with increments is {@link #checked}: they repeat keys, and
 *     delete some
 */
record KeyspaceChain(String keyspace, List<RestorePoint> links, long rows) {

  Manifest manifest() {
    return links.getFirst().manifest();
  }

  Manifest.Contents contents() {
    return manifest().contents(keyspace);
  }

  /** Of the files of all links. */
  long bytes() {
    return links.stream().mapToLong(link -> link.manifest().contents(keyspace).bytes()).sum();
  }

  boolean hasIncrements() {
    return links.size() > 1;
  }

  /** Reads all files of the chain, and counts its keys. */
  KeyspaceChain checked(PrintStream err) throws IOException, DamagedBackupException {
    var progress = new RowProgress(err, keyspace + ": checked").outOf(rows, bytes());
    read(some -> progress.add(some.size()));
    return new KeyspaceChain(keyspace, links, progress.rows());
  }

  /** Gives each key of the newest point once. Only those of a single link come in key order. */
  void read(BackupReader.RowSink sink) throws IOException, DamagedBackupException {
    if (!hasIncrements()) {
      BackupReader.read(List.of(new BackupReader(links.getFirst().folder(), contents(), sink)));
      return;
    }
    var chain = new IncrementChain(contents().keyspace(), contents().chain().rows());
    List<BackupReader> readers = new ArrayList<>();
    for (RestorePoint link : links) {
      Manifest.Contents contents = link.manifest().contents(keyspace);
      UnaryOperator<List<BackupRow>> select =
          contents.chain().isWhole()
              ? chain.restOf(contents.keyspace())
              : chain.changesOf(contents.keyspace());
      readers.add(
          new BackupReader(link.folder(), contents, rows -> sink.accept(select.apply(rows))));
    }
    BackupReader.read(readers);
  }
}
