package dev.kvorum.kvnode.compare;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.shard.replica.context.ComparisonListener;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The view that this node keeps for a comparison. There is only one, since one shard is compared at
 * a time, and an open view pins files or memory. Thread-safe.
 */
public final class ComparisonView implements ComparisonListener {
  /** A view that nobody reads for so long is closed. */
  private static final long IDLE_NANOS = Duration.ofSeconds(3).toNanos();

  private final Clock clock;
  private final Executor threads;
  private volatile @Nullable Kept kept;

  /**
   * @param threads closes views, which waits for a page that is being read
   */
  public ComparisonView(Clock clock, Executor threads) {
    this.clock = clock;
    this.threads = threads;
  }

  @Override
  public synchronized void applied(long replica, long index, Engine engine) {
    replace(new Kept(replica, index, engine.view()));
  }

  /** Reads the view of a replica at an index; empty if this node doesn't have it. */
  <T> Optional<T> read(long replica, long index, Function<View, T> read) {
    return Optional.ofNullable(kept)
        .filter(found -> found.replica == replica && found.index == index)
        .flatMap(found -> found.read(read));
  }

  public synchronized void tick(long now) {
    Kept current = kept;
    if (current != null && now - current.usedNanos >= IDLE_NANOS) {
      replace(null);
    }
  }

  /** The node stops: closes the view before it returns. */
  public void close() {
    Optional.ofNullable(kept).ifPresent(Kept::close);
  }

  private void replace(@Nullable Kept next) {
    Kept former = kept;
    kept = next;
    if (former != null) {
      threads.execute(former::close);
    }
  }

  private final class Kept {
    private final long replica;
    private final long index;
    private final View view;
    private volatile long usedNanos = clock.nanos();
    private boolean closed;

    Kept(long replica, long index, View view) {
      this.replica = replica;
      this.index = index;
      this.view = view;
    }

    synchronized <T> Optional<T> read(Function<View, T> read) {
      usedNanos = clock.nanos();
      return closed ? Optional.empty() : Optional.of(read.apply(view));
    }

    synchronized void close() {
      if (!closed) {
        closed = true;
        view.close();
      }
    }
  }
}
