package dev.kvorum.kvnode.engine.gaps;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.View;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Lets the scans of an engine jump over ranges in which earlier scans found only deletions. */
public final class GapSkippingEngine extends DelegatingEngine {

  private final GapIndex index;

  /**
   * @param memory for the gaps of this engine
   */
  public GapSkippingEngine(Engine engine, MemoryShare memory) {
    super(engine);
    index = new GapIndex(memory);
  }

  @Override
  public View view() {
    GapIndex.Reader reader = index.reader();
    try {
      View view = super.view();
      return new SkippingView(view, reader.gapsOfView(), reader);
    } catch (RuntimeException e) {
      reader.close();
      throw e;
    }
  }

  @Override
  public void apply(Batch batch) {
    List<byte[]> keys = new ArrayList<>(batch.changes().size());
    for (Batch.Change change : batch.changes()) {
      if (change instanceof Batch.Put put) {
        keys.add(put.key());
      }
    }
    index.beginBatch(keys);
    try {
      super.apply(batch);
    } finally {
      index.endBatch();
    }
  }

  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    index.suspend();
    try {
      super.restore(pairs, appliedIndex);
    } finally {
      index.resume();
    }
  }

  /** Follows a limit that has shrunk. Any thread. */
  public void trim() {
    index.trim();
  }

  @Override
  public void close() {
    super.close();
    index.suspend();
  }

  private record SkippingView(View view, Gaps gaps, GapIndex.Reader reader) implements View {

    @Override
    public long appliedIndex() {
      return view.appliedIndex();
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return view.get(key);
    }

    /** Only copies of a whole engine scan without an end, and they gain nothing by gaps. */
    @Override
    public Cursor scan(KeyRange range, Direction direction) {
      return range.openEnded() || range.isEmpty()
          ? view.scan(range, direction)
          : new GapSkippingCursor(view, gaps, reader, range, direction);
    }

    @Override
    public void close() {
      reader.close();
      view.close();
    }
  }
}
