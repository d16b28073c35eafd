package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Writes the content of an engine in memory as a snapshot for the next start, in the background.
 * All else is done on the replica thread.
 */
public final class SnapshotMaker {

  private static final System.Logger LOG = System.getLogger(SnapshotMaker.class.getName());

  /** Pause after a snapshot could not be written, most likely for lack of space. */
  private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();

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
  public SnapshotMaker(
      long shard, ReplicaContext context, SnapshotFiles files, Consumer<Runnable> onReplicaThread) {
    this.shard = shard;
    this.context = context;
    this.files = files;
    this.onReplicaThread = onReplicaThread;
    notBefore = context.clock().nanos();
  }

  /** Whether the pause after a failure is over. */
  public boolean mayBegin() {
    return context.clock().nanos() - notBefore >= 0;
  }

  /**
   * Begins to write a snapshot and holds its file. Exactly one of the two callbacks is called at
   * the end, and has to release the file.
   *
   * @param made called with the file's name
   */
  public void begin(SnapshotMark mark, View view, Consumer<String> made, Runnable failed) {
    files.hold(mark.position());
    context.background().execute(() -> write(mark, view, made, failed));
  }

  private void write(SnapshotMark mark, View view, Consumer<String> made, Runnable failed) {
    try {
      String name = files.write(mark, view, context.background()::throwIfStopping);
      onReplicaThread.accept(
          () -> {
            complaint = "";
            made.accept(name);
          });
    } catch (IOException | EngineException e) {
      if (e instanceof EngineException failure) {
        failure.throwUnlessDamage();
      }
      onReplicaThread.accept(
          () -> {
            complain(Objects.requireNonNullElse(e.getMessage(), e.toString()));
            notBefore = context.clock().nanos() + RETRY_NANOS;
            failed.run();
          });
    }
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
