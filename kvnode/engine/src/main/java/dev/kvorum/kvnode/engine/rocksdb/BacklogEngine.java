package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.MergingCursor;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.tree.SortedChanges;
import dev.kvorum.kvnode.engine.tree.Tree;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds batches on the heap that an engine refuses because the disk is full. RocksDB refuses writes
 * from the moment in which a background flush fails, and that may come between {@link #hasRoom} and
 * {@link #apply}. There is no room while there is a backlog, so it stays at about one batch.
 */
final class BacklogEngine extends DelegatingEngine {

  /**
   * @param changes has {@link MergingCursor#DELETED} for a deletion
   */
  private record Backlog(Tree changes, long appliedIndex) {}

  /** Changed under this object's monitor. The engine gets no other batch before this one. */
  private volatile @Nullable Backlog backlog;

  BacklogEngine(Engine engine) {
    super(engine);
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    Backlog held = backlog;
    return held == null ? super.get(key) : get(held, key, super::get);
  }

  private static Optional<byte[]> get(
      Backlog held, byte[] key, Function<byte[], Optional<byte[]>> below) {
    return held.changes()
        .get(key)
        .or(() -> below.apply(key))
        .filter(value -> !MergingCursor.isDeleted(value));
  }

  @Override
  public View view() {
    if (backlog == null) {
      return super.view();
    }
    synchronized (this) {
      Backlog held = backlog;
      return held == null ? super.view() : new BacklogView(held, super.view());
    }
  }

  @Override
  public synchronized void apply(Batch batch) {
    try {
      drain();
      super.apply(batch);
    } catch (EngineException e) {
      e.throwUnlessDiskFull();
      hold(batch);
    }
  }

  /**
   * As {@link #apply}, but it neither waits nor fails: the next {@link #hasRoom} reports an error.
   */
  synchronized void applyOrHold(Batch batch) {
    try {
      if (hasRoom()) {
        super.apply(batch);
      } else {
        hold(batch);
      }
    } catch (EngineException _) {
      hold(batch);
    }
  }

  @Override
  public boolean hasRoom() {
    if (!super.hasRoom()) {
      return false;
    }
    try {
      drain();
      return true;
    } catch (EngineException e) {
      e.throwUnlessDiskFull();
      return false;
    }
  }

  @Override
  public long appliedIndex() {
    Backlog held = backlog;
    return held == null ? super.appliedIndex() : held.appliedIndex();
  }

  @Override
  public void flush() {
    drain();
    super.flush();
  }

  @Override
  public void compact(BooleanSupplier isCancelled) {
    drain();
    super.compact(isCancelled);
  }

  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    drain();
    super.restore(pairs, appliedIndex);
  }

  /** Loses the backlog, as a crash would. */
  @Override
  public void close() {
    super.close();
    synchronized (this) {
      backlog = null;
    }
  }

  private void hold(Batch batch) {
    List<Batch.Change> marked =
        batch.changes().stream().<Batch.Change>map(MergingCursor::marked).toList();
    Backlog held = backlog;
    Tree before = held == null ? Tree.EMPTY : held.changes();
    backlog = new Backlog(before.with(SortedChanges.of(marked)), batch.appliedIndex());
  }

  private synchronized void drain() {
    Backlog held = backlog;
    if (held == null) {
      return;
    }
    var batch = new Batch(held.appliedIndex());
    try (Cursor changes = held.changes().scan(KeyRange.ALL, Direction.FORWARD)) {
      changes.forEachRemaining(pair -> batch.add(MergingCursor.changeOf(pair)));
    }
    super.apply(batch);
    backlog = null;
  }

  private record BacklogView(Backlog held, View below) implements View {

    @Override
    public long appliedIndex() {
      return held.appliedIndex();
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return BacklogEngine.get(held, key, below::get);
    }

    @Override
    public Cursor scan(KeyRange range, Direction direction) {
      return new MergingCursor(
          List.of(held.changes().scan(range, direction), below.scan(range, direction)), direction);
    }

    @Override
    public void close() {
      below.close();
    }
  }
}
