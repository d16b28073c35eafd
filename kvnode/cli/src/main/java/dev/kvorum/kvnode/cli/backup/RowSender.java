package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.shard.machine.BackupRow;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Sends rows to a keyspace that is being restored, in a few requests at a time. */
final class RowSender implements AutoCloseable {

  /**
   * A node holds several copies of each. With more, they survive its young collections, and cause
   * full ones.
   */
  private static final int REQUESTS_MAX = 2;

  /** The writes of clients wait behind a request, in the log and between the nodes. */
  private static final int BYTES_MIN = 256 << 10;

  /** Less than near nodes load, so that their requests shrink to the minimum. */
  private static final int BYTES_PER_MILLISECOND = 5 << 10;

  private final AtomicLong quickestMillis = new AtomicLong(Integer.MAX_VALUE);
  private final BackupClient admin;
  private final String keyspaceId;
  private final LongFunction<ByteProgress> progress;
  private final Workers workers = new Workers("restore", REQUESTS_MAX);
  private final Deque<Workers.Task<RowChecksum, RuntimeException>> underWay = new ArrayDeque<>();
  private List<BackupRow> gathered = new ArrayList<>();
  private int gatheredBytes;
  private RowChecksum sent = RowChecksum.ZERO;

  /**
   * @param progress after so many rows; the nodes show it
   */
  RowSender(BackupClient admin, String keyspaceId, LongFunction<ByteProgress> progress) {
    this.progress = progress;
    this.admin = admin;
    this.keyspaceId = keyspaceId;
  }

  void add(List<BackupRow> rows) throws IOException {
    for (BackupRow row : rows) {
      if (gatheredBytes + row.bytes() > requestBytes(quickestMillis.get())) {
        send();
      }
      gathered.add(row);
      gatheredBytes += row.bytes();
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
    send();
    while (!underWay.isEmpty()) {
      awaitOldest();
    }
    return sent;
  }

  private void send() throws IOException {
    if (gathered.isEmpty()) {
      return;
    }
    if (underWay.size() == REQUESTS_MAX) {
      awaitOldest();
    }
    List<BackupRow> rows = gathered;
    gathered = new ArrayList<>();
    gatheredBytes = 0;
    ByteProgress done = progress.apply(sent.rows());
    underWay.add(workers.start(() -> load(rows, done)));
  }

  private RowChecksum load(List<BackupRow> rows, ByteProgress done) {
    long begun = System.nanoTime();
    admin.repeatOrFail(
        AdminRoutes.LOAD_ROWS
            .with(RowPage.encodeRows(rows), keyspaceId)
            .withHeader(RowPage.PROGRESS_HEADER, done.doneBytes() + "/" + done.totalBytes()));
    quickestMillis.accumulateAndGet(
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun), Math::min);
    return RowChecksum.of(rows);
  }

  private void awaitOldest() throws IOException {
    sent = sent.plus(underWay.remove().get());
  }

  @Override
  public void close() {
    workers.close();
  }
}
