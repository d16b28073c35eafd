package dev.kvorum.kvnode.engine;

import java.util.Iterator;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Passes every call on to another engine; subclasses override what they change. */
public abstract class DelegatingEngine implements Engine {

  private final Engine engine;

  protected DelegatingEngine(Engine engine) {
    this.engine = engine;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return engine.get(key);
  }

  @Override
  public View view() {
    return engine.view();
  }

  @Override
  public void apply(Batch batch) {
    engine.apply(batch);
  }

  @Override
  public boolean hasRoom() {
    return engine.hasRoom();
  }

  @Override
  public long appliedIndex() {
    return engine.appliedIndex();
  }

  @Override
  public void flush() {
    engine.flush();
  }

  @Override
  public void compact(BooleanSupplier isCancelled) {
    engine.compact(isCancelled);
  }

  @Override
  public long durableIndex() {
    return engine.durableIndex();
  }

  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    engine.restore(pairs, appliedIndex);
  }

  @Override
  public long sizeBytes() {
    return engine.sizeBytes();
  }

  @Override
  public long allocatedBytes() {
    return engine.allocatedBytes();
  }

  @Override
  public long liveBytes() {
    return engine.liveBytes();
  }

  @Override
  public long pinnedHeapBytes() {
    return engine.pinnedHeapBytes();
  }

  @Override
  public void close() {
    engine.close();
  }
}
