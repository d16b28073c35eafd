package dev.kvorum.kvnode.engine.gaps;

import dev.kvorum.kvnode.engine.MemoryShare;
import java.util.ArrayList;
import java.util.List;

/**
 * The gaps of one engine. Thread-safe.
 *
 * <p>Each view has a {@link Reader} that collects the keys of all puts that the view may lack.
 * Otherwise a scan finds a range empty, a batch puts a key there, the scan records its gap, and
 * later scans miss that key.
 */
final class GapIndex {

  /** Each change copies the array of all gaps. */
  private static final long GAP_BYTES_MAX = 128 << 10;

  /**
   * A view that has collected more keys adds no gaps. A backup holds an idle view of each shard.
   */
  private static final int IDLE_READER_BYTES_MAX = 8 << 10;

  private static final int SCANNING_READER_BYTES_MAX = 256 << 10;
  private static final int KEY_OVERHEAD_BYTES = 24;

  private final MemoryShare memory;
  private final List<Reader> readers = new ArrayList<>();

  /** Invariant: no gap contains a key of the engine or of {@code applying}. */
  private Gaps gaps = Gaps.NONE;

  private List<byte[]> applying = List.of();
  private long nextRank;
  private boolean isSuspended;

  GapIndex(MemoryShare memory) {
    this.memory = memory;
  }

  /** Called before the engine gets a batch that puts these keys. */
  synchronized void beginBatch(List<byte[]> keys) {
    applying = keys;
    for (int at = readers.size() - 1; at >= 0; at--) {
      readers.get(at).collect(keys);
    }
    if (gaps.bytes() > 0) {
      keep(gaps.without(keys));
    }
  }

  synchronized void endBatch() {
    applying = List.of();
  }

  /** Forgets all gaps. Views from before {@link #resume} add none. */
  synchronized void suspend() {
    isSuspended = true;
    List.copyOf(readers).forEach(Reader::close);
    keep(Gaps.NONE);
  }

  synchronized void resume() {
    isSuspended = false;
  }

  synchronized void trim() {
    keep(gaps);
  }

  /** Called before a view is taken. */
  synchronized Reader reader() {
    var reader = new Reader(gaps, applying);
    if (!isSuspended) {
      readers.add(reader);
    }
    return reader;
  }

  private void keep(Gaps changed) {
    Gaps kept = changed.within(Math.min(memory.limitBytes(), GAP_BYTES_MAX));
    memory.add(kept.bytes() - gaps.bytes());
    gaps = kept;
  }

  /** The access of one view. */
  final class Reader {
    private final Gaps gapsBefore;
    private final List<List<byte[]>> puts = new ArrayList<>();
    private long bytes;
    private volatile int bytesMax = IDLE_READER_BYTES_MAX;

    private Reader(Gaps gapsBefore, List<byte[]> applying) {
      this.gapsBefore = gapsBefore;
      puts.add(applying);
    }

    /** Called after the view is taken. */
    Gaps gapsOfView() {
      synchronized (GapIndex.this) {
        return readers.contains(this) ? withoutPuts(gapsBefore) : Gaps.NONE;
      }
    }

    void beginScan() {
      bytesMax = SCANNING_READER_BYTES_MAX;
    }

    /** Records that the view has no pair with {@code from <= key < to}. */
    void add(byte[] from, byte[] to) {
      synchronized (GapIndex.this) {
        if (readers.contains(this)) {
          keep(withoutPuts(gaps.with(from, to, nextRank++)));
        }
      }
    }

    void close() {
      synchronized (GapIndex.this) {
        if (readers.remove(this)) {
          puts.clear();
          memory.add(-bytes);
        }
      }
    }

    private void collect(List<byte[]> keys) {
      if (bytes > bytesMax) {
        close();
        return;
      }
      long added = KEY_OVERHEAD_BYTES;
      for (byte[] key : keys) {
        added += KEY_OVERHEAD_BYTES + key.length;
      }
      puts.add(keys);
      bytes += added;
      memory.add(added);
    }

    private Gaps withoutPuts(Gaps all) {
      Gaps left = all;
      for (List<byte[]> keys : puts) {
        left = left.without(keys);
      }
      return left;
    }
  }
}
