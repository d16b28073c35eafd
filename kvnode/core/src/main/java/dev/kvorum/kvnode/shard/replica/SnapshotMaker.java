package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Writes the content of an engine as a snapshot, in the background. All else is done on the replica
 * thread.
 */
final class SnapshotMaker {

  private static final System.Logger LOG = System.getLogger(SnapshotMaker.class.getName());

  /** Pause after a snapshot could not be written, most likely for lack of space. */
  private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();

  /**
   * Pause after a failed snapshot for peers, as a multiple of the time spent: minutes for a large
   * shard.
   */
  private static final int PARTS_OF_REST = 10;

  /** The users of a snapshot. */
  enum Reader {
    /**
     * The next start of this replica: the log is compacted when the snapshot is written, which
     * frees space.
     */
    LOG,
    /**
     * Peers that need entries which the log no longer has. They wait rather than cause refused
     * writes.
     */
    PEERS
  }

  private final Reader reader;
  private final long shard;
  private final ReplicaContext context;
  private final SnapshotFiles files;
  private final Consumer<Runnable> onReplicaThread;
  private long notBefore;

  /** The logged reason of the last failure; empty after a success. */
  private String complaint = "";

  /**
   * @param onReplicaThread runs a task on the replica thread, later
   */
  SnapshotMaker(
      Reader reader,
      long shard,
      ReplicaContext context,
      SnapshotFiles files,
      Consumer<Runnable> onReplicaThread) {
    this.reader = reader;
    this.shard = shard;
    this.context = context;
    this.files = files;
    this.onReplicaThread = onReplicaThread;
    notBefore = context.clock().nanos();
  }

  /** Whether the pause after a failure is over. */
  boolean mayBegin() {
    return context.clock().nanos() - notBefore >= 0;
  }

  /**
   * Begins to write a snapshot and holds its file. Exactly one of the two callbacks is called at
   * the end, and has to release the file.
   *
   * @param made called with the file's name
   */
  void begin(SnapshotMark mark, View view, Consumer<String> made, Runnable failed) {
    files.hold(mark.position());
    Runnable writing = () -> write(mark, view, made, failed);
    switch (reader) {
      case LOG -> context.background().execute(writing);
      case PEERS -> context.background().copy(writing);
    }
  }

  private void write(SnapshotMark mark, View view, Consumer<String> made, Runnable failed) {
    long begun = context.clock().nanos();
    try {
      String name = files.write(mark, view, this::throwIfCancelled);
      onReplicaThread.accept(
          () -> {
            complaint = "";
            made.accept(name);
          });
    } catch (IOException | EngineException e) {
      if (e instanceof EngineException failure) {
        failure.throwUnlessDamage();
      }
      long tookNanos = context.clock().nanos() - begun;
      onReplicaThread.accept(
          () -> {
            complain(Objects.requireNonNullElse(e.getMessage(), e.toString()));
            notBefore = context.clock().nanos() + restNanos(tookNanos);
            failed.run();
          });
    }
  }

  private void throwIfCancelled() throws IOException {
    context.background().throwIfStopping();
    if (reader == Reader.PEERS && !context.room().isLeft()) {
      throw new IOException(
          "it would leave less than %d MiB of disk space, so it is sent without a file"
              .formatted(context.limits().freeBytesMin() >> 20));
    }
  }

  private long restNanos(long tookNanos) {
    return switch (reader) {
      case LOG -> RETRY_NANOS;
      case PEERS -> Math.max(RETRY_NANOS, PARTS_OF_REST * tookNanos);
    };
  }

  /** Logs a reason once, however often the attempt is repeated. */
  private void complain(String why) {
    if (!why.equals(complaint)) {
      complaint = why;
      LOG.log(
          System.Logger.Level.WARNING, "shard " + shard + ": a snapshot can't be written: " + why);
    }
  }
}
