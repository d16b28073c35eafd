package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.backup.ShardPages;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.function.LongFunction;

/** The only keyspace of a cut, as the source of a copy. It reads one page at a time. */
final class CutCopy implements RestoreSource {
  private final SourceCluster source;
  private final ClusterCut cut;
  private final CutKeyspace keyspace;

  /** The size of a replica on its disk, which only comes near that of the rows. */
  private final long expectedBytes;

  private volatile long readBytes;

  /** Known when all rows are read. */
  private volatile OptionalLong rows = OptionalLong.empty();

  /**
   * @param keyspace that of the cut, with the settings that the copy is to get
   */
  CutCopy(SourceCluster source, ClusterCut cut, CutKeyspace keyspace) {
    this.source = source;
    this.cut = cut;
    this.keyspace = keyspace;
    KeyspaceInfo info = source.keyspace(keyspace.id());
    expectedBytes = info.bytes().orElse(0L) / info.replicationFactor();
  }

  @Override
  public CutKeyspace keyspace() {
    return keyspace;
  }

  @Override
  public long atMillis() {
    return cut.cut().atMillis();
  }

  @Override
  public long highestVersion() {
    return keyspace.highestVersion();
  }

  @Override
  public boolean isLive() {
    return true;
  }

  @Override
  public LongFunction<ByteProgress> progress() {
    return done ->
        rows.isPresent()
            ? ByteProgress.ofShare(done, rows.getAsLong(), readBytes)
            : new ByteProgress(readBytes, expectedBytes);
  }

  @Override
  public void read(BackupReader.RowSink sink) throws IOException {
    long count = 0;
    for (CutShard shard : keyspace.shards()) {
      ShardPages pages = pages(shard, number -> cut.page(shard, number, RowPage.BYTES_MAX));
      while (pages.hasNext()) {
        List<BackupRow> page = pages.next();
        count += page.size();
        readBytes += page.stream().mapToLong(BackupRow::bytes).sum();
        sink.accept(page);
      }
    }
    rows = OptionalLong.of(count);
  }

  /**
   * Gives the copy the records of idempotency keys and writers, so that a repeated write counts
   * once. Both clusters need the feature level of standbys.
   */
  void sendRetryRecords(BackupClient target, String copyId) {
    for (CutShard shard : keyspace.shards()) {
      pages(shard, number -> cut.retryRecords(shard, number))
          .forEachRemaining(
              records ->
                  target.repeatOrFail(BackupClient.remembering(copyId, 0, shard.range(), records)));
    }
  }

  private ShardPages pages(CutShard shard, IntFunction<RowPage> read) {
    return new ShardPages(
        shard,
        number -> source.ask(_ -> read.apply(number)),
        why -> BackupFailures.failed(why, "Try again."));
  }
}
