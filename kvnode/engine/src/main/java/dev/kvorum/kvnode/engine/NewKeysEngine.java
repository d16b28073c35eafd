package dev.kvorum.kvnode.engine;

import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Knows without a search that a key is new, while an engine that began empty is being filled. Each
 * put of an import looks its key up, and an engine searches longest for a key that it lacks.
 *
 * <p>It keeps a {@link KeyFilter} of all keys since the first batch. It gives the filter up for
 * good when that finds no room in the heap, or when it saves only few searches.
 */
public final class NewKeysEngine extends DelegatingEngine {

  /** After so many calls of {@link #trim}, the filter has to have paid off. */
  static final int TRIAL_ROUNDS = 60;

  /** The searches that it has to save in that time. Everyday writes of new keys are fewer. */
  static final int SAVED_SEARCHES_MIN = 5_000;

  /**
   * A filter up to this size is always kept: the engine is nearly empty, and an import may still
   * come.
   */
  private static final long ALWAYS_KEPT_BYTES_MAX = 4 << 10;

  private final MemoryShare memory;
  private final Predicate<byte[]> isReadByKey;
  private final LongAdder savedSearches = new LongAdder();

  /** Guards the other fields, except for reads of {@link #filter}. */
  private final ReentrantLock writer = new ReentrantLock();

  /** Has each key before the engine has it. */
  private volatile @Nullable KeyFilter filter;

  private boolean hasBegun;
  private long bytes;
  private int rounds;

  /**
   * @param memory its limit is what all filters together may still take
   * @param isReadByKey whether a key is ever looked up; other keys are left out of the filter
   */
  public NewKeysEngine(Engine engine, MemoryShare memory, Predicate<byte[]> isReadByKey) {
    super(engine);
    this.memory = memory;
    this.isReadByKey = isReadByKey;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    KeyFilter keys = filter;
    if (keys != null && isReadByKey.test(key) && !keys.mayContain(key)) {
      savedSearches.increment();
      return Optional.empty();
    }
    return super.get(key);
  }

  @Override
  public void apply(Batch batch) {
    writer.lock();
    try {
      if (!hasBegun) {
        filter = isEmpty() ? new KeyFilter() : null;
        hasBegun = true;
      }
      KeyFilter keys = filter;
      if (keys != null && !tryAdd(batch, keys)) {
        giveUp();
      }
    } finally {
      writer.unlock();
    }
    super.apply(batch);
  }

  /** Called once a second, on any thread. */
  public void trim() {
    if (writer.tryLock()) {
      try {
        if (bytes > ALWAYS_KEPT_BYTES_MAX) {
          endRound();
        }
      } finally {
        writer.unlock();
      }
    }
  }

  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    giveUp();
    super.restore(pairs, appliedIndex);
  }

  @Override
  public void close() {
    giveUp();
    super.close();
  }

  private void endRound() {
    rounds++;
    boolean hasFailedItsTrial =
        rounds % TRIAL_ROUNDS == 0 && savedSearches.sumThenReset() < SAVED_SEARCHES_MIN;
    if (hasFailedItsTrial || memory.limitBytes() < 0) {
      giveUp();
    }
  }

  private boolean isEmpty() {
    if (appliedIndex() > 0) {
      return false;
    }
    try (View view = view();
        Cursor pairs = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      return !pairs.hasNext();
    }
  }

  private boolean tryAdd(Batch batch, KeyFilter keys) {
    for (Batch.Change change : batch.changes()) {
      if (change instanceof Batch.Put && isReadByKey.test(change.key())) {
        if (keys.isFull() && !tryGrow(keys)) {
          return false;
        }
        keys.add(change.key());
      }
    }
    return true;
  }

  private boolean tryGrow(KeyFilter keys) {
    long more = keys.nextStageBytes();
    if (more > memory.limitBytes()) {
      return false;
    }
    keys.grow();
    memory.add(more);
    bytes += more;
    return true;
  }

  private void giveUp() {
    writer.lock();
    try {
      hasBegun = true;
      filter = null;
      memory.add(-bytes);
      bytes = 0;
    } finally {
      writer.unlock();
    }
  }
}
