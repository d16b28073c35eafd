package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Reads the rows of one keyspace of a point with the checks of {@link BackupReader}, but only when
 * the caller asks for the next one. It holds one part at a time.
 */
final class RowCursor implements Closeable {

  private final BackupFolder folder;
  private final Manifest.Contents contents;
  private final Deque<Manifest.Part> parts;
  private final Deque<BackupRow> rows = new ArrayDeque<>();

  /** Of the first of {@link #parts}. */
  private Optional<PartFormat.Unpacker> unpacker = Optional.empty();

  private RowChecksum sum = RowChecksum.ZERO;

  RowCursor(BackupFolder folder, Manifest.Contents contents) {
    this.folder = folder;
    this.contents = contents;
    parts = new ArrayDeque<>(contents.parts());
  }

  /** Empty after the last row, if the rows have had the sum in the manifest. */
  Optional<BackupRow> peek() throws IOException, DamagedBackupException {
    while (rows.isEmpty() && !parts.isEmpty()) {
      unpack(parts.getFirst());
    }
    if (rows.isEmpty()) {
      BackupReader.check(folder, contents, sum);
    }
    return Optional.ofNullable(rows.peekFirst());
  }

  /** After {@link #peek} has given a row. */
  void advance() {
    rows.removeFirst();
  }

  private void unpack(Manifest.Part part) throws IOException, DamagedBackupException {
    try {
      if (unpacker.isEmpty()) {
        unpacker = Optional.of(new PartFormat.Unpacker(folder.read(part)));
      }
      List<BackupRow> next = unpacker.orElseThrow().next(BackupReader.BATCH_BYTES);
      sum = sum.plus(RowChecksum.of(next));
      rows.addAll(next);
      if (next.isEmpty()) {
        close();
        parts.removeFirst();
      }
    } catch (PartFormat.NoPartException e) {
      throw folder.damaged(part.name() + " can't be read: " + e.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    if (unpacker.isPresent()) {
      unpacker.get().close();
      unpacker = Optional.empty();
    }
  }
}
