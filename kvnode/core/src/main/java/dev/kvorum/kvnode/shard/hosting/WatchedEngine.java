package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.shard.replica.context.DamageReports;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Reports the damage that an engine meets, whoever uses it: a request, a backup, or the replica of
 * another shard. The caller still gets the exception, except one that only asks for a size.
 */
final class WatchedEngine extends DelegatingEngine {
  private final long replica;
  private final DamageReports reports;

  /** Views outlast the engine, and the replica may have a sound one by then. */
  private volatile boolean isClosed;

  WatchedEngine(Engine engine, long replica, DamageReports reports) {
    super(engine);
    this.replica = replica;
    this.reports = reports;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return reading(() -> super.get(key));
  }

  @Override
  public View view() {
    return new WatchedView(reading(super::view));
  }

  @Override
  public void flush() {
    writing(super::flush);
  }

  @Override
  public void compact(BooleanSupplier isCancelled) {
    writing(() -> super.compact(isCancelled));
  }

  @Override
  public long sizeBytes() {
    return measuring(super::sizeBytes);
  }

  @Override
  public long allocatedBytes() {
    return measuring(super::allocatedBytes);
  }

  @Override
  public long liveBytes() {
    return measuring(super::liveBytes);
  }

  @Override
  public long pairBytes() {
    return measuring(super::pairBytes);
  }

  @Override
  public void close() {
    isClosed = true;
    try {
      super.close();
    } catch (EngineException e) {
      e.throwUnlessDamage(); // the next opening reports it
    }
  }

  private <T> T reading(Supplier<T> read) {
    try {
      return read.get();
    } catch (EngineException e) {
      if (e.isDamage() && !isClosed) {
        reports.readFailed(replica, e);
      }
      throw e;
    }
  }

  /** For work in the background; a replica reports what fails in its own turns. */
  private void writing(Runnable write) {
    try {
      write.run();
    } catch (EngineException e) {
      if (e.isDamage() && !isClosed) {
        reports.stopped(replica, e);
      }
      throw e;
    }
  }

  private long measuring(Supplier<Long> size) {
    try {
      return reading(size);
    } catch (EngineException e) {
      e.throwUnlessDamage();
      return 0;
    }
  }

  private final class WatchedView implements View {
    private final View view;

    WatchedView(View view) {
      this.view = view;
    }

    @Override
    public long appliedIndex() {
      return reading(view::appliedIndex);
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return reading(() -> view.get(key));
    }

    @Override
    public Cursor scan(KeyRange range, Direction direction) {
      return new WatchedCursor(reading(() -> view.scan(range, direction)));
    }

    @Override
    public void close() {
      view.close();
    }
  }

  private final class WatchedCursor implements Cursor {
    private final Cursor cursor;

    WatchedCursor(Cursor cursor) {
      this.cursor = cursor;
    }

    @Override
    public boolean hasNext() {
      return reading(cursor::hasNext);
    }

    @Override
    public KeyValue next() {
      return reading(cursor::next);
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
