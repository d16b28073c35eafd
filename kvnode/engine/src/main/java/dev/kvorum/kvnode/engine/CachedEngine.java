package dev.kvorum.kvnode.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * Puts a row cache of the latest writes in front of an engine. A get from the cache costs a hash
 * lookup, while an ordered engine searches everything that it has in memory. Views and scans don't
 * use the cache.
 *
 * <p>Only {@link #apply} fills the cache, never a reader. Otherwise a reader fetches the old value,
 * a batch puts a new one into engine and cache, and the reader overwrites it with the old one for
 * good.
 */
public final class CachedEngine extends DelegatingEngine {

  /** For each row, beside key and value: array headers, map entry, queue slot. */
  private static final int ROW_OVERHEAD_BYTES = 128;

  private final MemoryShare memory;
  private final Predicate<byte[]> isReadByKey;
  private final Map<Key, Row> rows = new ConcurrentHashMap<>();

  /** Each of the {@code rows} once, in the order of insertion. */
  private final Queue<Row> oldestFirst = new ArrayDeque<>();

  /** Guards {@code oldestFirst} and the counts of bytes. */
  private final ReentrantLock writer = new ReentrantLock();

  private long bytes;
  private long accountedBytes;

  /**
   * Changed in place, so that a batch looks each key up only once: a lookup costs as much as a
   * read.
   */
  private static final class Row {

    /** The current batch changes this row, so reads go to the engine. */
    private static final byte[] CHANGING = {};

    private static final byte[] DELETED = {};

    private final Key key;
    private byte[] next = CHANGING;
    private volatile byte[] content = CHANGING;

    private Row(Key key) {
      this.key = key;
    }

    /** The last change of a batch counts. */
    private void begin(Batch.Change change) {
      next =
          switch (change) {
            case Batch.Put put -> put.value();
            case Batch.Delete _ -> DELETED;
          };
      content = CHANGING;
    }

    private void end() {
      content = next;
    }

    private int bytes() {
      return ROW_OVERHEAD_BYTES + key.bytes.length + next.length;
    }
  }

  private static final class Key {
    private final byte[] bytes;
    private final int hash;

    private Key(byte[] bytes) {
      this.bytes = bytes;
      this.hash = Arrays.hashCode(bytes);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key && hash == key.hash && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  public CachedEngine(Engine engine, long bytesMax) {
    this(engine, MemoryShare.of(bytesMax), _ -> true);
  }

  /**
   * @param memory for the rows of this engine
   * @param isReadByKey whether a key is ever looked up; others are found by scans, and only take
   *     the room
   */
  public CachedEngine(Engine engine, MemoryShare memory, Predicate<byte[]> isReadByKey) {
    super(engine);
    this.memory = memory;
    this.isReadByKey = isReadByKey;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    Row row = rows.get(new Key(key));
    byte[] content = row == null ? Row.CHANGING : row.content;
    if (content == Row.CHANGING) {
      return super.get(key);
    }
    return content == Row.DELETED ? Optional.empty() : Optional.of(content);
  }

  /**
   * {@inheritDoc}
   *
   * <p>Rows that the batch changes are taken out of use first, so that all reads of them go to the
   * engine and see its state, before or after the whole batch. A cold batch adds no rows.
   */
  @Override
  public void apply(Batch batch) {
    writer.lock();
    try {
      applyAndCache(batch);
    } finally {
      evictTo(memory.limitBytes());
      writer.unlock();
    }
  }

  private void applyAndCache(Batch batch) {
    List<Row> changing = new ArrayList<>(batch.changes().size());
    for (Batch.Change change : batch.changes()) {
      if (!isReadByKey.test(change.key())) {
        continue;
      }
      Key key = new Key(change.key());
      Row row = rows.get(key);
      if (row == null && batch.isCold()) {
        continue;
      }
      if (row == null) {
        row = new Row(key);
        rows.put(key, row);
        oldestFirst.add(row);
      } else {
        bytes -= row.bytes();
      }
      row.begin(change);
      bytes += row.bytes();
      changing.add(row);
    }
    super.apply(batch);
    changing.forEach(Row::end);
  }

  /** Follows a limit that has shrunk, unless a batch is about to do so. Any thread. */
  public void trim() {
    if (writer.tryLock()) {
      try {
        evictTo(memory.limitBytes());
      } finally {
        writer.unlock();
      }
    }
  }

  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    clear();
    super.restore(pairs, appliedIndex);
  }

  @Override
  public void close() {
    super.close();
    clear();
  }

  private void clear() {
    writer.lock();
    try {
      evictTo(0);
    } finally {
      writer.unlock();
    }
  }

  private void evictTo(long bytesMax) {
    while (bytes > bytesMax) {
      Row oldest = oldestFirst.remove();
      rows.remove(oldest.key);
      bytes -= oldest.bytes();
    }
    memory.add(bytes - accountedBytes);
    accountedBytes = bytes;
  }
}
