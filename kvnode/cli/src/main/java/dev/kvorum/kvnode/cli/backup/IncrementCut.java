package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.watch.WatchCursor;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A cut of which each keyspace gives its changes since its parent if it can, and all keys
 * otherwise.
 */
final class IncrementCut implements CutSource {
  /** A restore remembers each key of a chain's increments, in 20 bytes of heap. */
  static final long CHAIN_ROWS_MAX = 4_000_000;

  private final ClusterCut cut;
  private final Map<String, Manifest.Chain> chains = new HashMap<>();
  private final Map<CutShard, WatchCursor> cursors = new HashMap<>();

  IncrementCut(ClusterCut cut) {
    this.cut = cut;
  }

  /**
   * Lets a keyspace follow a point; returns why it can't.
   *
   * @param earlier the number of increments that the full backup has
   */
  Optional<String> follow(RestorePoint parent, CutKeyspace keyspace, int earlier) {
    Manifest.Contents before = parent.manifest().contents(keyspace.name());
    String id = parent.manifest().id();
    if (!before.keyspace().id().equals(keyspace.id())) {
      return Optional.of("it was replaced after " + id);
    }
    if (!before.keyspace().keepsRenewals()) {
      return Optional.of(
          "%s was made without a history of renewals, or by an older kv".formatted(id));
    }
    var after = new WatchCursor(Long.parseLong(keyspace.id()), before.keyspace().positions());
    long rows = before.chain().rows();
    for (CutShard shard : keyspace.shards()) {
      OptionalLong changed = cut.countChanges(shard, after);
      if (changed.isEmpty()) {
        return Optional.of(
            "the history of shard %s doesn't reach back to %s".formatted(shard.id(), id));
      }
      rows += changed.getAsLong();
      if (rows > CHAIN_ROWS_MAX) {
        return Optional.of("its increments would have over " + RowProgress.count(CHAIN_ROWS_MAX));
      }
    }
    chains.put(
        keyspace.name(),
        new Manifest.Chain(id, before.chain().length() + 1, before.chain().rows(), earlier));
    keyspace.shards().forEach(shard -> cursors.put(shard, after));
    return Optional.empty();
  }

  /** Of the keyspaces that follow a point, by name; without the rows of this cut. */
  Map<String, Manifest.Chain> chains() {
    return chains;
  }

  @Override
  public Cut cut() {
    return cut.cut();
  }

  @Override
  public boolean isOfAllKeyspaces() {
    return cut.isOfAllKeyspaces();
  }

  @Override
  public RowPage page(CutShard shard, int number, int bytesMax) {
    WatchCursor after = cursors.get(shard);
    return after == null
        ? cut.page(shard, number, bytesMax)
        : cut.changes(shard, after, number, bytesMax);
  }

  @Override
  public boolean mayHurry() {
    return cut.mayHurry();
  }

  @Override
  public Optional<String> progress(String keyspace) {
    return chains.containsKey(keyspace) ? Optional.empty() : cut.progress(keyspace);
  }

  @Override
  public void close() {
    cut.close();
  }
}
