package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adds up the keys of a scan's pages, in all and by folder. The keys of a folder come together. */
final class RangeCount {

  /** The keys of a folder, or all keys. */
  record Sum(long keys, long valueBytes) {
    static final Sum ZERO = new Sum(0, 0);

    Sum plus(ScanResult.Row row) {
      return new Sum(keys + 1, valueBytes + row.valueBytes());
    }
  }

  private final Projection projection;
  private final ScanLines lines;
  private Sum total = Sum.ZERO;
  private Sum inFolder = Sum.ZERO;
  private byte @Nullable [] folder;
  private int folders;

  RangeCount(Projection projection, ScanLines lines) {
    this.projection = projection;
    this.lines = lines;
  }

  /** Writes the line of each folder that ends. */
  void add(List<ScanResult.Row> rows) throws IOException {
    for (ScanResult.Row row : rows) {
      byte[] own = projection.folderOf(row.key()).orElse(null);
      if (!Arrays.equals(own, folder)) {
        endFolder();
        folder = own;
      }
      total = total.plus(row);
      inFolder = inFolder.plus(row);
    }
  }

  /** The number of the folders that have a line so far. */
  int folders() {
    return folders;
  }

  /** Writes the last folder, of which the next response may have more keys, and the total. */
  void end() throws IOException {
    endFolder();
    lines.count(Optional.empty(), total);
  }

  private void endFolder() throws IOException {
    if (folder != null) {
      lines.count(Optional.of(folder), inFolder);
      folders++;
    }
    inFolder = Sum.ZERO;
  }
}
