package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.Message.SnapshotChunk;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.shard.replica.background.PacedWork;
import dev.kvorum.kvnode.shard.replica.context.InboundEntries;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The one snapshot that a replica is receiving or installing. Used on the replica thread; its file
 * is written and checked in the background.
 */
public final class IncomingSnapshot {

  /** Called when a received snapshot is complete and durable under its name. */
  @FunctionalInterface
  public interface ReceivedListener {
    void received(SnapshotChunk last, String name, List<LogPosition> splits);
  }

  private static final System.Logger LOG = System.getLogger(IncomingSnapshot.class.getName());

  /**
   * After so long without a chunk the sender has given up or died: it sends about every half
   * second.
   */
  private static final long ABANDONED_NANOS = Duration.ofSeconds(60).toNanos();

  /** After so long without a chunk, another leader had better begin anew. */
  private static final long STALLED_NANOS = Duration.ofMillis(1_500).toNanos();

  private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

  private final ReplicaOptions options;
  private final ReplicaContext context;
  private final SnapshotFiles files;
  private final Consumer<Runnable> onReplicaThread;
  private final Runnable clean;
  private final SnapshotRoom room;
  private final InboundEntries.Part inbound;
  private Optional<SnapshotReceiver> receiving = Optional.empty();
  private volatile Optional<CopyProgress> progress = Optional.empty();
  private long begunAt;
  private long heardAt;

  /** Repeats a restore that has found the disk full. */
  private Optional<Runnable> retry = Optional.empty();

  private long retryAt;

  /** Set from the last chunk until the engine holds the snapshot. */
  private Optional<Installing> installing = Optional.empty();

  /**
   * @param from the replica that has sent it, in this term
   */
  private record Installing(SnapshotReceiver receiver, long term, long from) {}

  /**
   * @param clean deletes files that are no longer needed
   */
  public IncomingSnapshot(
      ReplicaOptions options,
      ReplicaContext context,
      SnapshotFiles files,
      SnapshotRoom room,
      InboundEntries.Part inbound,
      Consumer<Runnable> onReplicaThread,
      Runnable clean) {
    this.options = options;
    this.context = context;
    this.files = files;
    this.onReplicaThread = onReplicaThread;
    this.clean = clean;
    this.room = room;
    this.inbound = inbound;
  }

  /** Whether {@link #tick} may have something to do later. */
  public boolean isBusy() {
    return receiving.isPresent() || retry.isPresent();
  }

  public boolean isInstalling() {
    return installing.isPresent();
  }

  /** Any thread. */
  public Optional<CopyProgress> progress() {
    return progress;
  }

  private void report(CopyProgress.Kind kind, ByteProgress bytes) {
    progress = Optional.of(new CopyProgress(kind, options.shard(), bytes));
  }

  /** The snapshot that a sender is sending now, or that has arrived. An offer doesn't count. */
  public Optional<SnapshotMark> arriving() {
    return receiving
        .filter(receiver -> receiver.received() > SnapshotOffer.BYTES)
        .filter(_ -> context.clock().nanos() - heardAt < STALLED_NANOS)
        .map(SnapshotReceiver::mark)
        .or(() -> installing.map(done -> done.receiver().mark()));
  }

  /** Whether a chunk is of the snapshot that is being received or installed. */
  public boolean isReceiving(SnapshotChunk chunk) {
    return chunk.route().to() == options.replica() // two peers may get snapshots with one id
        && receiving
            .or(() -> installing.map(Installing::receiver))
            .filter(receiver -> receiver.isOf(chunk))
            .isPresent();
  }

  /**
   * Drops a partly received snapshot that nobody continues: its sender has died, or the replica has
   * caught up from the log. Otherwise the file, of any size, stays.
   */
  public void tick(RaftCore core) {
    if (retry.isPresent() && context.clock().nanos() - retryAt >= 0) {
      retry.get().run();
    }
    receiving
        .filter(
            receiver ->
                !core.needsSnapshotAt(receiver.position().index())
                    || context.clock().nanos() - heardAt > ABANDONED_NANOS)
        .ifPresent(this::drop);
  }

  /** Drops a partly received snapshot at once. */
  public void abandon() {
    receiving.ifPresent(this::drop);
  }

  /**
   * Accepts nothing yet, but replies. Otherwise the sender gives up, and begins anew again and
   * again.
   */
  public void putOff(SnapshotChunk chunk, RaftCore core) {
    reply(chunk, core, 0);
  }

  public void receive(SnapshotChunk chunk, RaftCore core, ReceivedListener receivedListener) {
    if (!core.needsSnapshotAt(chunk.snapshot().position().index())) {
      receiving.filter(receiver -> receiver.isOf(chunk)).ifPresent(this::drop);
      // The sender has missed that the snapshot arrived, or that it isn't needed any more: the core
      // replies again.
      core.snapshotReceived(
          new SnapshotMark(chunk.snapshot().position(), chunk.membership()), chunk);
    } else if (isInstalling()) {
      reply(chunk, core, chunk.offset()); // a sign of life while the received file is being checked
    } else {
      take(chunk, core, receivedListener);
    }
  }

  /**
   * Fills an engine from a received snapshot, in the background. The log on disk begins with the
   * snapshot's file, so no start needs the engine's old state any more.
   */
  public void restore(String name, Engine engine, Runnable restored) {
    boolean emptiesFirst = room.needsEmptyEngine() || retry.isPresent();
    retry = Optional.empty();
    context.copy(
        options.shard(),
        () -> {
          try {
            if (emptiesFirst) {
              engine.restore(Collections.emptyIterator(), 0);
            }
            PacedWork work = context.pacedWork();
            files.restore(
                name,
                engine,
                context.background()::throwIfStopping,
                (done, stepBytes) -> {
                  report(CopyProgress.Kind.INSTALLATION, done);
                  work.rest(stepBytes);
                });
            onReplicaThread.accept(restored);
          } catch (EngineException e) {
            if (e.isDamage()) {
              context.damage().stopped(options.replica(), e);
              return;
            }
            if (e.reason() != EngineException.Reason.CLOSED) { // a store that is opened again
              e.throwUnlessDiskFull();
            }
            warn("a snapshot can't be restored yet: " + e.getMessage());
            onReplicaThread.accept(() -> retryLater(() -> restore(name, engine, restored)));
          }
        });
  }

  private void retryLater(Runnable restore) {
    retry = Optional.of(restore);
    retryAt = context.clock().nanos() + RETRY_NANOS;
  }

  /** The engine holds the snapshot. */
  public void restored() {
    installing.ifPresent(done -> room.restored(done.receiver().received()));
    installing.ifPresent(
        done ->
            context
                .events()
                .snapshotInstalled(
                    options.shard(),
                    done.term(),
                    done.from(),
                    done.receiver().received(),
                    context.clock().nanos() - begunAt));
    ended();
  }

  /** The engine holds the snapshot, or the snapshot is not needed or not usable. */
  public void ended() {
    installing.ifPresent(done -> files.release(done.receiver().position()));
    installing = Optional.empty();
    progress = Optional.empty();
    room.end();
  }

  public void close() {
    receiving.ifPresent(this::drop);
    room.end();
  }

  private void take(SnapshotChunk chunk, RaftCore core, ReceivedListener receivedListener) {
    heardAt = context.clock().nanos();
    receiving.filter(receiver -> !receiver.isOf(chunk)).ifPresent(this::drop);
    boolean isFirst = receiving.isEmpty() && chunk.offset() == 0;
    if ((isFirst || receiving.isPresent()) && !hasRoomFor(chunk)) {
      receiving.ifPresent(this::drop); // and ask for the first chunk until there is room
    } else if (isFirst) {
      files.hold(chunk.snapshot().position());
      receiving = Optional.of(new SnapshotReceiver(files, chunk));
      begunAt = heardAt;
    }
    if (receiving.isEmpty()) {
      reply(chunk, core, 0);
      return;
    }
    SnapshotReceiver receiver = receiving.get();
    if (!receiver.accept(chunk)) {
      reply(chunk, core, receiver.next());
    } else if (receiver.received() < chunk.total()) {
      report(CopyProgress.Kind.SNAPSHOT, new ByteProgress(receiver.received(), chunk.total()));
      write(receiver, chunk, core);
    } else {
      install(receiver, chunk, receivedListener);
    }
  }

  private boolean hasRoomFor(SnapshotChunk chunk) {
    return room.reserve(chunk.total(), receiving.map(SnapshotReceiver::received).orElse(0L));
  }

  private void write(SnapshotReceiver receiver, SnapshotChunk chunk, RaftCore core) {
    if (!receiver.isBehind()) {
      reply(chunk, core, receiver.next());
    }
    Runnable release = inbound.hold(chunk);
    context
        .background()
        .transfer(
            () -> {
              PacedWork work = context.pacedWork();
              receiver.file().write(chunk.bytes(), chunk.offset());
              release.run();
              onReplicaThread.accept(() -> written(receiver, chunk, core));
              work.rest(chunk.bytes().length);
            });
  }

  private void written(SnapshotReceiver receiver, SnapshotChunk chunk, RaftCore core) {
    if (!receiving.equals(Optional.of(receiver))) {
      return;
    }
    Optional<IOException> failure = receiver.file().failure();
    if (failure.isPresent()) {
      warn("a snapshot can't be received: " + failure.get().getMessage());
      drop(receiver);
      return;
    }
    boolean wasBehind = receiver.isBehind();
    receiver.written();
    if (wasBehind) {
      reply(chunk, core, receiver.next());
    }
  }

  private void install(
      SnapshotReceiver received, SnapshotChunk last, ReceivedListener receivedListener) {
    receiving = Optional.empty();
    installing = Optional.of(new Installing(received, last.term(), last.route().from()));
    report(CopyProgress.Kind.INSTALLATION, new ByteProgress(0, last.total()));
    // First in the queue of the other chunks, whose writes it must follow.
    context
        .background()
        .transfer(
            () -> {
              received.file().write(last.bytes(), last.offset());
              context.copy(options.shard(), () -> check(received.file(), last, receivedListener));
            });
  }

  /** In the background. */
  private void check(IncomingSnapshotFile file, SnapshotChunk last, ReceivedListener listener) {
    try (file) {
      List<LogPosition> splits = file.check(context.background()::throwIfStopping);
      String name = file.finish();
      onReplicaThread.accept(() -> listener.received(last, name, splits));
    } catch (IOException | UncheckedIOException e) {
      // The sender repeats the last chunk, is asked for the first one, and starts again.
      warn("a received snapshot is not usable: " + e.getMessage());
      onReplicaThread.accept(
          () -> {
            ended();
            clean.run();
          });
    }
  }

  /** Its file closes after the writes that wait, and is deleted then. */
  private void drop(SnapshotReceiver receiver) {
    receiving = Optional.empty();
    progress = Optional.empty();
    room.end();
    receiver.file().cancel();
    context
        .background()
        .transfer(
            () -> {
              receiver.file().close();
              onReplicaThread.accept(
                  () -> {
                    files.release(receiver.position());
                    clean.run();
                  });
            });
  }

  private void warn(String problem) {
    LOG.log(System.Logger.Level.WARNING, "shard " + options.shard() + ": " + problem);
  }

  private void reply(SnapshotChunk chunk, RaftCore core, long next) {
    context.send(
        new Message.SnapshotReply(chunk.route().back(), core.term(), chunk.snapshot(), next));
  }
}
