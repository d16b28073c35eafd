package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Message.SnapshotChunk;
import dev.kvorum.kvnode.raft.Message.SnapshotId;
import dev.kvorum.kvnode.shard.machine.ShardState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Collects the chunks of one snapshot in a file. A chunk is only accepted if it continues the same
 * snapshot of the same sender (safety rule 14).
 */
final class SnapshotReceiver implements AutoCloseable {

  private final DiskFile file;
  private final SnapshotId id;
  private final long sender;
  private long received;

  private SnapshotReceiver(DiskFile file, SnapshotChunk first) {
    this.file = file;
    this.id = first.snapshot();
    this.sender = first.route().from();
  }

  static SnapshotReceiver begin(SnapshotFiles files, SnapshotChunk first) throws IOException {
    String path = SnapshotFiles.path(files.incoming(first.snapshot().position()));
    return new SnapshotReceiver(files.disk().create(path), first);
  }

  boolean isOf(SnapshotChunk chunk) {
    return chunk.snapshot().equals(id) && chunk.route().from() == sender;
  }

  LogPosition position() {
    return id.position();
  }

  long received() {
    return received;
  }

  /** Writes the chunk if it is the next one; returns the next offset to ask for. */
  long take(SnapshotChunk chunk) throws IOException {
    if (chunk.offset() == received && received < chunk.total()) {
      file.write(new ByteBuffer[] {ByteBuffer.wrap(chunk.bytes())}, received);
      received += chunk.bytes().length;
    }
    return received;
  }

  /** Forces the file and checks every block; returns the positions of the shard's latest splits. */
  List<LogPosition> finish(CancellationCheck between) throws IOException {
    file.force();
    LogPosition found = SnapshotReader.check(file, between).position();
    if (!found.equals(id.position())) {
      throw new IOException("it is at " + found + ", not at " + id.position());
    }
    return ShardState.splitsIn(new SnapshotReader(file, between));
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
