package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** An open engine over a replica's state. The store keeps that state when the engine is closed. */
final class BufferedEngine implements Engine {

  private final BufferedReplica bufferedReplica;
  private final Runnable whenClosed;
  private volatile boolean closed;

  BufferedEngine(BufferedReplica bufferedReplica, Runnable whenClosed) {
    this.bufferedReplica = bufferedReplica;
    this.whenClosed = whenClosed;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return open().get(key);
  }

  @Override
  public View view() {
    return open().view();
  }

  @Override
  public void apply(Batch batch) {
    open().apply(batch);
  }

  @Override
  public boolean hasRoom() {
    return open().hasRoom();
  }

  @Override
  public long appliedIndex() {
    return open().position().appliedIndex();
  }

  @Override
  public void flush() {
    open().flush();
  }

  @Override
  public void compact(BooleanSupplier isCancelled) {
    open().compact(isCancelled);
  }

  @Override
  public long durableIndex() {
    return open().durableIndex();
  }

  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    open().restore(pairs, appliedIndex);
  }

  @Override
  public long sizeBytes() {
    return open().sizeBytes();
  }

  @Override
  public long allocatedBytes() {
    return open().allocatedBytes();
  }

  @Override
  public long liveBytes() {
    return open().liveBytes();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      whenClosed.run();
    }
  }

  private BufferedReplica open() {
    if (closed) {
      throw new EngineException(Reason.CLOSED, "this engine is closed");
    }
    return bufferedReplica;
  }
}
