package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.ShardState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The file of a snapshot that is being received. Used in the background, by one thread at a time.
 */
final class IncomingSnapshotFile implements AutoCloseable {

  private final SnapshotFiles files;
  private final LogPosition position;
  private Optional<DiskFile> file = Optional.empty();
  private volatile Optional<IOException> failure = Optional.empty();
  private volatile boolean isCancelled;

  IncomingSnapshotFile(SnapshotFiles files, LogPosition position) {
    this.files = files;
    this.position = position;
  }

  /** After a failure, the later writes do nothing. */
  void write(byte[] bytes, long offset) {
    if (isCancelled || failure.isPresent()) {
      return;
    }
    try {
      if (file.isEmpty()) {
        file = Optional.of(files.disk().create(SnapshotFiles.path(files.incoming(position))));
      }
      SnapshotWriter.writeAndForceInSteps(file.get(), ByteBuffer.wrap(bytes), offset);
    } catch (IOException e) {
      failure = Optional.of(e);
    }
  }

  /** Why a write has failed. Any thread. */
  Optional<IOException> failure() {
    return failure;
  }

  /** The writes that wait do nothing. Any thread. */
  void cancel() {
    isCancelled = true;
  }

  /** Forces the file and checks every block; returns the positions of the shard's latest splits. */
  List<LogPosition> check(CancellationCheck between) throws IOException {
    if (failure.isPresent()) {
      throw failure.get();
    }
    DiskFile whole = file.orElseThrow();
    whole.force();
    LogPosition found = SnapshotReader.check(whole, between).position();
    if (!found.equals(position)) {
      throw new IOException("it is at " + found + ", not at " + position);
    }
    return ShardState.splitsIn(new SnapshotReader(whole, between));
  }

  /** Durably gives the checked file the name of a snapshot, and returns that. */
  String finish() throws IOException {
    return files.finish(files.incoming(position), position);
  }

  @Override
  public void close() {
    try {
      if (file.isPresent()) {
        file.get().close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
