package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** A real engine whose views can be closed when the simulated process dies. */
final class SimEngine extends DelegatingEngine {

  private final Set<View> open = new LinkedHashSet<>();
  private final ReadDelays delays;
  private final long replica;
  private final EngineDamage damage;
  private final boolean isOnDisk;

  /** May let a thread wait while entries are applied. */
  interface ReadDelays {
    void beforeRead();

    void afterRead(byte[] key);

    void afterView();
  }

  SimEngine(Engine engine, ReadDelays delays, long replica, EngineDamage damage, boolean isOnDisk) {
    super(engine);
    this.replica = replica;
    this.damage = damage;
    this.isOnDisk = isOnDisk;
    this.delays = delays;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    delays.beforeRead();
    damage.beforeGet(replica, key);
    Optional<byte[]> found = super.get(key);
    delays.afterRead(key);
    return found;
  }

  @Override
  public void apply(Batch batch) {
    beforeWrite();
    super.apply(batch);
  }

  @Override
  public void flush() {
    beforeWrite();
    super.flush();
  }

  @Override
  public void compact(BooleanSupplier isCancelled) {
    beforeWrite();
    super.compact(isCancelled);
  }

  private void beforeWrite() {
    if (isOnDisk) {
      damage.beforeWrite(replica);
    }
  }

  /** A restore writes new files, unless the whole store takes no writes. */
  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    if (damage.stoppedBy().isPresent()) {
      beforeWrite();
    }
    super.restore(pairs, appliedIndex);
    damage.mend(replica);
  }

  /** The size of real files differs from run to run. */
  @Override
  public long allocatedBytes() {
    return liveBytes();
  }

  @Override
  public long liveBytes() {
    return pairBytes();
  }

  @Override
  public long pairBytes() {
    long bytes = 0;
    try (View view = super.view();
        Cursor pairs = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      while (pairs.hasNext()) {
        KeyValue pair = pairs.next();
        bytes += pair.key().length + pair.value().length;
      }
    }
    return bytes;
  }

  void closeViews() {
    List.copyOf(open).forEach(View::close);
  }

  @Override
  public View view() {
    delays.beforeRead();
    var view = new SimView(super.view());
    open.add(view);
    return view;
  }

  private final class SimView implements View {
    private final View view;

    SimView(View view) {
      this.view = view;
    }

    @Override
    public long appliedIndex() {
      return view.appliedIndex();
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      damage.beforeGet(replica, key);
      return view.get(key);
    }

    @Override
    public Cursor scan(KeyRange range, Direction direction) {
      Cursor pairs = view.scan(range, direction);
      return new Cursor() {
        private int returned;

        @Override
        public boolean hasNext() {
          damage.beforeNext(replica, returned);
          return pairs.hasNext();
        }

        @Override
        public KeyValue next() {
          returned++;
          return pairs.next();
        }

        @Override
        public void close() {
          pairs.close();
        }
      };
    }

    @Override
    public void close() {
      open.remove(this);
      view.close();
      delays.afterView();
    }
  }
}
