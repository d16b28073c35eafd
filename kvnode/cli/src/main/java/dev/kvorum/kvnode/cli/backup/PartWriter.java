package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Writes the rows of one keyspace as parts. Several threads pack them, while another one stores the
 * last part.
 */
final class PartWriter implements AutoCloseable {

  /** Of the rows that one thread packs at a time. */
  private static final int MEMBER_BYTES = 2 << 20;

  /** About the heap of a row beside its bytes. */
  static final int ROW_OVERHEAD_BYTES = 64;

  private final BackupFolder folder;
  private final String keyspace;
  private final int partBytes;
  private final Consumer<Manifest.Part> whenStored;
  private final Workers packers = new Workers("pack", Workers.PROCESSORS);
  private final Workers storer = new Workers("store", 1);
  private final Deque<Workers.Task<byte[], RuntimeException>> packing = new ArrayDeque<>();
  private final List<Workers.Task<Manifest.Part, RuntimeException>> parts = new ArrayList<>();
  private List<BackupRow> rows = new ArrayList<>();
  private int rowBytes;
  private final List<byte[]> members = new ArrayList<>();
  private int memberBytes;

  PartWriter(
      BackupFolder folder, String keyspace, int partBytes, Consumer<Manifest.Part> whenStored) {
    this.whenStored = whenStored;
    this.folder = folder;
    this.keyspace = keyspace;
    this.partBytes = partBytes;
  }

  void add(BackupRow row) throws IOException {
    rows.add(row);
    rowBytes += row.bytes() + ROW_OVERHEAD_BYTES;
    if (rowBytes >= Math.min(MEMBER_BYTES, partBytes)) {
      pack();
      awaitPacking(Workers.PROCESSORS);
    }
  }

  /** Returns when all parts are stored. */
  List<Manifest.Part> finish() throws IOException {
    if (!rows.isEmpty()) {
      pack();
    }
    awaitPacking(0);
    if (!members.isEmpty()) {
      store();
    }
    List<Manifest.Part> stored = new ArrayList<>();
    for (var part : parts) {
      stored.add(part.get());
    }
    return stored;
  }

  private void pack() {
    List<BackupRow> some = rows;
    rows = new ArrayList<>();
    rowBytes = 0;
    packing.add(packers.start(() -> PartFormat.pack(some)));
  }

  private void awaitPacking(int membersLeft) throws IOException {
    while (packing.size() > membersLeft) {
      members.add(packing.remove().get());
      memberBytes += members.getLast().length;
      if (memberBytes >= partBytes) {
        store();
      }
    }
  }

  private void store() throws IOException {
    if (!parts.isEmpty()) {
      parts.getLast().get();
    }
    ByteBuffer part = ByteBuffer.allocate(memberBytes);
    members.forEach(part::put);
    members.clear();
    memberBytes = 0;
    String name = String.format(Locale.ROOT, "%s/%06d.ndjson.gz", keyspace, parts.size() + 1);
    parts.add(
        storer.start(
            () -> {
              Manifest.Part stored = folder.write(name, part.array());
              whenStored.accept(stored);
              return stored;
            }));
  }

  @Override
  public void close() {
    packers.close();
    storer.close();
  }
}
