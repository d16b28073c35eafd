package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.IncrementChain;
import dev.kvorum.kvnode.shard.machine.BackupRow;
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
  /** Of a point that has all keys. */
  KeyspaceChain(String keyspace, RestorePoint whole) {
    this(keyspace, List.of(whole), whole.manifest().contents(keyspace).rows());
  }

  /** Fails unless all links have their manifest, and are of the same keyspace (safety rule H6). */
  static KeyspaceChain of(RestorePoint newest, String keyspace, ManifestCache manifests)
      throws IOException, DamagedBackupException {
    Manifest.Contents last = newest.manifest().contents(keyspace);
    List<RestorePoint> links = new ArrayList<>(List.of(newest));
    while (!last.chain().isWhole()) {
      BackupFolder child = links.getLast().folder();
      RestorePoint parent = manifests.open(child.withId(last.chain().parent()));
      if (!parent.has(keyspace) || !isParent(parent.manifest().contents(keyspace), last)) {
        throw child.damaged(
            "its keyspace %s doesn't follow that of %s"
                .formatted(keyspace, parent.manifest().id()));
      }
      links.add(parent);
      last = parent.manifest().contents(keyspace);
    }
    return new KeyspaceChain(
        keyspace, links, last.rows() + newest.manifest().contents(keyspace).chain().rows());
  }

  private static boolean isParent(Manifest.Contents parent, Manifest.Contents child) {
    return parent.keyspace().id().equals(child.keyspace().id())
        && parent.chain().length() + 1 == child.chain().length()
        && parent.chain().rows() + child.rows() == child.chain().rows();
  }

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
    read(some -> progress.add(some.size()), err);
    return new KeyspaceChain(keyspace, links, progress.rows());
  }

  /** Gives each key of the newest point once. Only those of a single link come in key order. */
  void read(BackupReader.RowSink sink, PrintStream err) throws IOException, DamagedBackupException {
    if (!hasIncrements()) {
      new BackupReader(links.getFirst().folder(), err).read(contents(), sink);
      return;
    }
    var chain = new IncrementChain(contents().keyspace(), contents().chain().rows());
    for (RestorePoint link : links) {
      Manifest.Contents contents = link.manifest().contents(keyspace);
      UnaryOperator<List<BackupRow>> select =
          contents.chain().isWhole()
              ? chain.restOf(contents.keyspace())
              : chain.changesOf(contents.keyspace());
      new BackupReader(link.folder(), err).read(contents, rows -> sink.accept(select.apply(rows)));
    }
  }
}
