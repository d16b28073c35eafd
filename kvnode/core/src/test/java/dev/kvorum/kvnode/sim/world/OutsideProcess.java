package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.sim.SimContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A process beside the nodes, whose code blocks: a command of {@code kv}, or an application. */
public final class OutsideProcess {
  private final SimContext context;
  private final SimClock clock;
  private final Executor threads;
  private boolean isAlive = true;

  /** What became due while it was frozen; empty while it runs. */
  private Optional<List<Runnable>> frozen = Optional.empty();

  public OutsideProcess(SimContext context, SplittableRandom random) {
    this.context = context;
    clock = new SimClock(context, random, 0, this::after);
    threads =
        new SimRequestThreads(
            context.carrier(), this::after, () -> random.nextLong(EventQueue.MILLI / 5));
  }

  public SimClock clock() {
    return clock;
  }

  /** Runs each task on a thread of its own. */
  public Executor threads() {
    return threads;
  }

  public void kill() {
    isAlive = false;
  }

  /** As by a signal: its clock goes on. */
  public void freeze() {
    frozen = frozen.or(() -> Optional.of(new ArrayList<>()));
  }

  public void thaw() {
    frozen.ifPresent(due -> due.forEach(task -> after(0, task)));
    frozen = Optional.empty();
  }

  /** Blocks until an answer has come. Empty if it has not come in time. */
  public <T> Optional<T> await(CompletableFuture<Optional<T>> answer, long timeoutNanos) {
    after(timeoutNanos, () -> answer.complete(Optional.empty()));
    return answer.join();
  }

  private void after(long nanos, Runnable task) {
    context
        .events()
        .after(
            nanos,
            () -> {
              if (isAlive) {
                frozen.ifPresentOrElse(due -> due.add(task), task);
              }
            });
  }
}
