package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Sends rows to a keyspace that is being restored, in a few requests at a time. A request has the
 * rows of one range of hashes, so that it becomes large entries in the logs of few shards.
 */
final class RowSender implements AutoCloseable {

  /**
   * A node holds several copies of each. With more, they survive its young collections, and cause
   * full ones.
   */
  private static final int REQUESTS_MAX = 2;

  /**
   * Without clients, full collections delay nobody. A node rests after each request, and further
   * requests keep it busy meanwhile.
   */
  private static final int REQUESTS_MAX_WHILE_IDLE = 6;

  /** The writes of clients wait behind a request, in the log and between the nodes. */
  private static final int BYTES_MIN = 256 << 10;

  /** Less than near nodes load, so that their requests shrink to the minimum. */
  private static final int BYTES_PER_MILLISECOND = 5 << 10;

  /** Each range holds up to a request in the heap. */
  private static final int RANGES_MAX = 8;

  /** 0 before the first answer. */
  private final AtomicLong quickestMillis = new AtomicLong();

  private final BackupClient admin;
  private final String keyspaceId;
  private final LongFunction<ByteProgress> progress;
  private final Workers workers = new Workers("restore", REQUESTS_MAX_WHILE_IDLE);
  private final ClientTraffic traffic;
  private final Deque<Workers.Task<RowChecksum, RuntimeException>> underWay = new ArrayDeque<>();
  private final List<Gathered> ranges;
  private RowChecksum sent = RowChecksum.ZERO;

  /** The rows of one range that await their request. */
  private static final class Gathered {
    private final List<BackupRow> rows = new ArrayList<>();
    private int bytes;
  }

  /**
   * @param shards of the new keyspace, which divide the hashes evenly
   * @param progress after so many rows; the nodes show it
   */
  RowSender(
      BackupClient admin, String keyspaceId, int shards, LongFunction<ByteProgress> progress) {
    this.progress = progress;
    this.admin = admin;
    traffic = new ClientTraffic(admin);
    this.keyspaceId = keyspaceId;
    ranges = Stream.generate(Gathered::new).limit(Math.clamp(shards, 1, RANGES_MAX)).toList();
  }

  void add(List<BackupRow> rows) throws IOException {
    int bytesMax = requestBytes(quickestMillis.get());
    boolean isIdle = traffic.isIdle();
    for (BackupRow row : rows) {
      Gathered range =
          ranges.get(HashRange.indexAmongEven(ranges.size(), PartitionKey.hash(row.key())));
      int bytes = range.bytes + row.bytes();
      int heapBytes = bytes + range.rows.size() * PartWriter.ROW_OVERHEAD_BYTES;
      if (bytes > bytesMax && (!isIdle || heapBytes > RowPage.BYTES_MAX)) {
        send(range);
      }
      range.rows.add(row);
      range.bytes += row.bytes();
    }
  }

  /** Requests are large only if even the quickest one is slow, as between distant zones. */
  static int requestBytes(long quickestMillis) {
    return Math.clamp(quickestMillis * BYTES_PER_MILLISECOND, BYTES_MIN, RowPage.BYTES_MAX);
  }

  long committedRows() {
    return sent.rows();
  }

  /** Waits until all rows are committed, and returns their sum. */
  RowChecksum finish() throws IOException {
    for (Gathered range : ranges) {
      send(range);
    }
    while (!underWay.isEmpty()) {
      awaitOldest();
    }
    return sent;
  }

  private void send(Gathered range) throws IOException {
    if (range.rows.isEmpty()) {
      return;
    }
    traffic.transferred(range.bytes);
    while (underWay.size() >= (traffic.isIdle() ? REQUESTS_MAX_WHILE_IDLE : REQUESTS_MAX)) {
      awaitOldest();
    }
    List<BackupRow> rows = List.copyOf(range.rows);
    range.rows.clear();
    range.bytes = 0;
    ByteProgress done = progress.apply(sent.rows());
    underWay.add(workers.start(() -> load(rows, done)));
  }

  private RowChecksum load(List<BackupRow> rows, ByteProgress done) {
    long begun = System.nanoTime();
    admin.repeatOrFail(
        AdminRoutes.LOAD_ROWS
            .with(RowPage.encodeRows(rows), keyspaceId)
            .withHeader(RowPage.PROGRESS_HEADER, done.doneBytes() + "/" + done.totalBytes()));
    long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
    quickestMillis.updateAndGet(before -> before == 0 ? millis : Math.min(before, millis));
    return RowChecksum.of(rows);
  }

  private void awaitOldest() throws IOException {
    sent = sent.plus(underWay.remove().get());
  }

  @Override
  public void close() {
    traffic.close();
    workers.close();
  }
}
