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

  /** The engine that gets the calls now. */
  protected Engine delegate() {
    return engine;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return delegate().get(key);
  }

  @Override
  public View view() {
    return delegate().view();
  }

  @Override
  public void apply(Batch batch) {
    delegate().apply(batch);
  }

  @Override
  public boolean hasRoom() {
    return delegate().hasRoom();
  }

  @Override
  public long appliedIndex() {
    return delegate().appliedIndex();
  }

  @Override
  public void flush() {
    delegate().flush();
  }

  @Override
  public void compact(BooleanSupplier isCancelled) {
    delegate().compact(isCancelled);
  }

  @Override
  public long durableIndex() {
    return delegate().durableIndex();
  }

  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    delegate().restore(pairs, appliedIndex);
  }

  @Override
  public long sizeBytes() {
    return delegate().sizeBytes();
  }

  @Override
  public long allocatedBytes() {
    return delegate().allocatedBytes();
  }

  @Override
  public long liveBytes() {
    return delegate().liveBytes();
  }

  @Override
  public long pairBytes() {
    return delegate().pairBytes();
  }

  @Override
  public long skippedVersions() {
    return delegate().skippedVersions();
  }

  @Override
  public long pinnedHeapBytes() {
    return delegate().pinnedHeapBytes();
  }

  @Override
  public void close() {
    delegate().close();
  }
}
