package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Changes of one shard, encoded for all watches that want some of them. Its last holder gives its
 * memory back. Any thread.
 */
final class SharedPage {
  /** Of a place in the queue of a watch. */
  private static final int HOLDER_BYTES = 24;

  record Event(KeyChange change, byte[] encoded) {}

  /** The cursors of a feed for a client that has a part of a page, and all of it. */
  record Cursors(WatchCursor within, WatchCursor after) {}

  record Memory(FairPool pool, Requester feed) {}

  private final List<Event> events;
  private final Cursors cursors;
  private final Memory memory;
  private final long bytes;
  private final AtomicInteger holders;

  private SharedPage(List<Event> events, Cursors cursors, Memory memory, long bytes, int holders) {
    this.events = events;
    this.cursors = cursors;
    this.memory = memory;
    this.bytes = bytes;
    this.holders = new AtomicInteger(holders);
  }

  /**
   * Empty if the heap has no room. The text is measured first: it may be six times as long as a
   * value.
   */
  static Optional<SharedPage> encode(
      List<KeyChange> changes,
      Cursors cursors,
      int holders,
      WatchContext.Format format,
      Memory memory) {
    int[] lengths =
        changes.stream().mapToInt(change -> write(format, change, new byte[0])).toArray();
    long bytes =
        WatchMemory.bytesOf(changes)
            + Arrays.stream(lengths).sum()
            + (long) holders * HOLDER_BYTES
            + (long) cursors.after().positions().size() * WatchMemory.POSITION_BYTES;
    if (!memory.pool().tryReserve(memory.feed(), bytes)) {
      return Optional.empty();
    }
    List<Event> events = new ArrayList<>(lengths.length);
    for (int i = 0; i < lengths.length; i++) {
      var event = new Event(changes.get(i), new byte[lengths[i]]);
      write(format, event.change(), event.encoded());
      events.add(event);
    }
    return Optional.of(new SharedPage(events, cursors, memory, bytes, holders));
  }

  List<Event> events() {
    return events;
  }

  Cursors cursors() {
    return cursors;
  }

  long bytes() {
    return bytes;
  }

  void release() {
    if (holders.decrementAndGet() == 0) {
      memory.pool().release(memory.feed(), bytes);
    }
  }

  /** Returns the length of the text, and stores it if the array has room. */
  private static int write(WatchContext.Format format, KeyChange change, byte[] into) {
    var out =
        new OutputStream() {
          int length;

          @Override
          public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
          }

          @Override
          public void write(byte[] piece, int from, int count) {
            if (length + count <= into.length) {
              System.arraycopy(piece, from, into, length, count);
            }
            length += count;
          }
        };
    try {
      format.write(change, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.length;
  }
}
