package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A real engine whose views can be closed when the simulated process dies. */
final class SimEngine extends DelegatingEngine {

  private final Set<View> open = new LinkedHashSet<>();
  private final ReadDelays delays;

  /** May let a thread wait while entries are applied. */
  interface ReadDelays {
    void beforeRead();

    void afterRead(byte[] key);
  }

  SimEngine(Engine engine, ReadDelays delays) {
    super(engine);
    this.delays = delays;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    delays.beforeRead();
    Optional<byte[]> found = super.get(key);
    delays.afterRead(key);
    return found;
  }

  /** The size of real files differs from run to run. */
  @Override
  public long allocatedBytes() {
    return liveBytes();
  }

  @Override
  public long liveBytes() {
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
      return view.get(key);
    }

    @Override
    public Cursor scan(KeyRange range, Direction direction) {
      return view.scan(range, direction);
    }

    @Override
    public void close() {
      open.remove(this);
      view.close();
    }
  }
}
