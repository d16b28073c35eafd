package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.Message.SnapshotId;
import dev.kvorum.kvnode.shard.replica.background.PacedWork;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotStream.Chunk;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Sends one view of an engine to one peer. The view is read in the background, a few chunks ahead
 * of the {@link SnapshotSender}, and no file is written. Used on the replica thread.
 */
final class SnapshotTransfer {

  /** Each read opens a cursor, which costs as much as some dozen rows. */
  private static final int CHUNKS_PER_READ = 4;

  /**
   * What a transfer sends, and to whom.
   *
   * @param term in which the sender has led. It stays in the chunks after that: with a later one
   *     they would pass for those of that term's leader
   */
  record Header(Message.Route route, long term, SnapshotMark mark) {}

  private final Header header;
  private final ReplicaContext context;
  private final Consumer<Runnable> onReplicaThread;
  private final SnapshotId id;
  private final SnapshotStream stream;
  private final SnapshotSender sender;
  private final long begunAt;

  /** The size that the peer is told; empty while it is measured. */
  private OptionalLong expectedBytes = OptionalLong.empty();

  private boolean isMeasured;
  private boolean isReading;
  private boolean hasFailed;
  private volatile boolean isClosed;

  SnapshotTransfer(
      Header header, View view, ReplicaContext context, Consumer<Runnable> onReplicaThread) {
    this.header = header;
    this.context = context;
    this.onReplicaThread = onReplicaThread;
    begunAt = context.clock().nanos();
    id = new SnapshotId(begunAt, header.mark().position());
    stream = new SnapshotStream(header.mark(), view, context.limits().chunkBytes());
    sender = new SnapshotSender(id, new SnapshotWindow(context.spareChunks()));
  }

  /** Begins at once. The peer learns the true size with the last chunk. */
  void beginWithEstimate(long bytes) {
    expectedBytes = OptionalLong.of(bytes);
    advance();
  }

  /** Reads the whole view for its size first. */
  void beginWithMeasure() {
    isMeasured = true;
    context.copy(header.route().shard(), () -> unlessDamaged(this::measure));
  }

  /** In the background. */
  private void measure() {
    PacedWork work = context.pacedWork();
    OptionalLong bytes =
        stream.measure(
            stepBytes -> {
              context.background().throwIfStopping();
              work.rest(stepBytes);
              return !isClosed;
            });
    bytes.ifPresent(size -> onReplicaThread.accept(() -> beginWithEstimate(size)));
  }

  void replied(Message.SnapshotReply reply) {
    sender.replied(reply, context.roundTripNanos(header.route().to()), context.clock().nanos());
    advance();
  }

  /** Sends the chunks that are due, and has the next ones read. */
  void advance() {
    if (isClosed || hasFailed || expectedBytes.isEmpty()) {
      return;
    }
    long now = context.clock().nanos();
    for (Optional<Chunk> due = sender.next(now); due.isPresent(); due = sender.next(now)) {
      send(due.get());
    }
    if (!isReading && sender.wantsChunks()) {
      isReading = true;
      context.background().transfer(() -> unlessDamaged(this::read));
    }
  }

  private void send(Chunk chunk) {
    context.movedBytes().add(header.route().shard(), chunk.bytes().length);
    context.send(
        new Message.SnapshotChunk(
            header.route(),
            header.term(),
            id,
            header.mark().membership(),
            chunk.offset(),
            bytes(),
            chunk.bytes()));
  }

  /** In the background. */
  private void read() {
    PacedWork work = context.pacedWork();
    List<Chunk> chunks = stream.next(CHUNKS_PER_READ);
    onReplicaThread.accept(
        () -> {
          isReading = false;
          sender.add(chunks, context.clock().nanos());
          advance();
        });
    work.rest(chunks.getLast().end() - chunks.getFirst().offset());
  }

  /** In the background. The engine reports its damage, and the peer waits for another leader. */
  private void unlessDamaged(Runnable read) {
    try {
      if (!isClosed) {
        read.run();
      }
    } catch (EngineException e) {
      e.throwUnlessDamage();
      onReplicaThread.accept(() -> hasFailed = true);
    }
  }

  /**
   * The size of the snapshot. Until all is read, it is the expected one, and more than was read.
   */
  long bytes() {
    return sender.hasReadAll()
        ? sender.readBytes()
        : Math.max(expectedBytes.orElse(0), sender.readBytes() + 1);
  }

  /** The last entry that the snapshot covers. */
  long index() {
    return id.position().index();
  }

  /** Whether the peer has refused an estimated size, which may be too high. */
  boolean needsMeasure() {
    return !isMeasured && !sender.hasReadAll();
  }

  /** Whether a view is read from end to end, which takes as long as a copy. */
  boolean isMeasuring() {
    return expectedBytes.isEmpty();
  }

  boolean isRefused() {
    return sender.isRefused();
  }

  boolean hasBegun() {
    return sender.hasBegun();
  }

  boolean isGivenUp() {
    return hasFailed || sender.isGivenUp(context.clock().nanos());
  }

  /** The peer needs no more of the snapshot. */
  void arrived() {
    if (sender.hasSentAll()) {
      long took = context.clock().nanos() - begunAt;
      Message.Route route = header.route();
      context.events().snapshotSent(route.shard(), header.term(), route.to(), bytes(), took);
    }
  }

  /** The view closes in the queue that reads it, after that read. */
  void close() {
    isClosed = true;
    sender.close();
    if (isMeasuring()) {
      context.copy(header.route().shard(), stream::close);
    } else {
      context.background().transfer(stream::close);
    }
  }
}
