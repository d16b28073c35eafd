package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerCounters;
import dev.kvorum.kvnode.raft.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Encodes queued messages into buffers, one per write: urgent messages first, then as many others
 * as fit, so that a heartbeat waits for one write at most. Consecutive Raft messages share a frame,
 * such as the heartbeats of all shards in one tick; each keeps its own shard, term and round to be
 * acknowledged.
 */
final class FrameWriter {

  /** Size of one write; only a single larger message exceeds it. */
  private static final int BUFFER_BYTES = 128 << 10;

  private final Deque<OutgoingMessage> urgent = new ArrayDeque<>();
  private final Deque<OutgoingMessage> lowPriority = new ArrayDeque<>();
  private final PeerCounters counters;

  private final FrameBuffers buffers = new FrameBuffers(BUFFER_BYTES);
  private ByteBuffer buffer = buffers.take(BUFFER_BYTES);
  private long takenBytes;
  private boolean finished;

  FrameWriter(PeerCounters counters) {
    this.counters = counters;
  }

  void add(OutgoingMessage item) {
    (item.isLowPriority() ? lowPriority : urgent).add(item);
  }

  /** The number of messages that wait. */
  int size() {
    return urgent.size() + lowPriority.size();
  }

  boolean isEmpty() {
    return urgent.isEmpty() && lowPriority.isEmpty();
  }

  /** Whether {@link OutgoingMessage.Signal#FINISH} has been reached. */
  boolean isFinished() {
    return finished;
  }

  /** The next bytes to write, ready to be read; valid until the next call. */
  ByteBuffer assemble() {
    takenBytes = 0;
    if (buffer.capacity() > BUFFER_BYTES) {
      buffer = buffers.take(BUFFER_BYTES);
    }
    buffer.clear();
    for (Optional<OutgoingMessage> next = fitting(); next.isPresent(); next = fitting()) {
      put(next.get());
    }
    return buffer.flip();
  }

  /** The bytes that the messages of the last {@link #assemble} counted in the queue. */
  long takenBytes() {
    return takenBytes;
  }

  private void put(OutgoingMessage item) {
    switch (item) {
      case OutgoingMessage.Raft raft -> raftFrame(raft);
      case OpenRequest request -> request(request);
      case OutgoingMessage.Answering answer -> answer(answer);
      case OutgoingMessage.Signal signal -> signal(signal);
    }
  }

  private void raftFrame(OutgoingMessage.Raft first) {
    int start = Frame.begin(buffer);
    message(first);
    while (fitting().orElse(OutgoingMessage.Signal.PING) instanceof OutgoingMessage.Raft next) {
      message(next);
    }
    end(start, FrameType.RAFT);
  }

  private void message(OutgoingMessage.Raft raft) {
    take();
    MessageCodec.encode(raft.message(), buffer);
    counters.messagesOut.increment();
  }

  private void request(OpenRequest request) {
    take();
    if (request.markSent()) {
      int start = Frame.begin(buffer);
      buffer.putLong(request.id()).put(request.takePayload());
      end(start, FrameType.REQUEST);
      counters.requestsOut.increment();
    }
  }

  private void answer(OutgoingMessage.Answering answer) {
    take();
    int start = Frame.begin(buffer);
    buffer.putLong(answer.id()).put(answer.status().code()).put(answer.payload());
    end(start, FrameType.REPLY);
  }

  private void signal(OutgoingMessage.Signal signal) {
    take();
    switch (signal) {
      case PING -> end(Frame.begin(buffer), FrameType.PING);
      case PONG -> end(Frame.begin(buffer), FrameType.PONG);
      case PULSE -> end(Frame.begin(buffer), FrameType.PULSE);
      case GOODBYE -> {
        end(Frame.begin(buffer), FrameType.GOODBYE);
        finished = true;
      }
      case FINISH -> finished = true;
    }
  }

  private void end(int start, FrameType type) {
    Frame.end(buffer, start, type);
    counters.framesOut.increment();
  }

  private Deque<OutgoingMessage> first() {
    return urgent.isEmpty() ? lowPriority : urgent;
  }

  /**
   * The next message if it fits into this write; a message that is larger than the buffer gets a
   * write of its own.
   */
  private Optional<OutgoingMessage> fitting() {
    Deque<OutgoingMessage> queue = first();
    if (queue.isEmpty()) {
      return Optional.empty();
    }
    OutgoingMessage item = queue.element();
    if (buffer.position() == 0 && item.bytes() > buffer.capacity()) {
      Invariant.check(item.bytes() <= Frame.BYTES_MAX, "a frame is bounded");
      buffer = buffers.take(item.bytes());
    }
    return item.bytes() <= buffer.remaining() ? Optional.of(item) : Optional.empty();
  }

  private void take() {
    takenBytes += first().remove().bytes();
  }
}
