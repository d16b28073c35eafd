package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.Message;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the large appends and snapshot chunks that the followers of a node have received and not
 * written yet. Further ones are dropped, and their leaders send them again. Otherwise a node that
 * comes back gets a full append for each of its shards at once.
 */
public final class InboundEntries {
  /** Smaller appends are not counted: a leader has only a few in flight. */
  private static final StepSize COUNTED_BYTES_MIN =
      new StepSize("bytes of an append that is counted", 16 << 10, 64);

  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  InboundEntries(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  private static long countedBytes(Message message) {
    long sum = 0;
    if (message instanceof Message.Append append) {
      for (Entry entry : append.entries()) {
        sum += entry.sizeBytes();
      }
    } else if (message instanceof Message.SnapshotChunk chunk) {
      sum = chunk.bytes().length;
    }
    return sum < COUNTED_BYTES_MIN.get() ? 0 : sum;
  }

  /** The appends of one replica. Used on the replica thread, except for {@link #admits}. */
  public final class Part {
    private long held;
    private boolean hasEnded;
    private long handled;
    private long writing;
    private boolean isWriting;

    public boolean admits(Message message) {
      long more = countedBytes(message);
      return more == 0 || reserve(more, message);
    }

    /** A message has left the inbox. */
    public void handled(Message message) {
      handled += countedBytes(message);
    }

    /** All handled entries are on their way to the disk. */
    public void persisting() {
      isWriting = true;
      writing = handled;
      handled = 0;
    }

    public void persisted() {
      isWriting = false;
      release(writing);
    }

    /** Releases appends that have brought nothing to write. */
    public void turnEnded() {
      if (!isWriting) {
        release(handled);
        handled = 0;
      }
    }

    /** Counts a chunk that has left the inbox, until any thread runs the result. */
    public synchronized Runnable hold(Message.SnapshotChunk chunk) {
      long more = countedBytes(chunk);
      held += more;
      bytes.addAndGet(more);
      return () -> releaseUnlessEnded(more);
    }

    private synchronized void releaseUnlessEnded(long less) {
      if (!hasEnded) {
        release(less);
      }
    }

    public synchronized void end() {
      hasEnded = true;
      release(held);
    }

    /**
     * Chunks leave half of the room to appends, but one always fits, so that each transfer gets on.
     */
    private boolean hasRoomFor(Message message) {
      return message instanceof Message.Append
          ? bytes.get() < bytesMax
          : held == 0 || bytes.get() < bytesMax / 2;
    }

    private synchronized boolean reserve(long more, Message message) {
      if (hasEnded || !hasRoomFor(message)) {
        return false;
      }
      held += more;
      bytes.addAndGet(more);
      return true;
    }

    private void release(long less) {
      if (less > 0) {
        synchronized (this) {
          held -= less;
          bytes.addAndGet(-less);
        }
      }
    }
  }
}
