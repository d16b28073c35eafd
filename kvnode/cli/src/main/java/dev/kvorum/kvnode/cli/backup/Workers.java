package dev.kvorum.kvnode.cli.backup;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Threads for one step of a backup or a restore. A task's failure reaches the one who awaits it.
 */
final class Workers implements AutoCloseable {

  /** For steps that compute. More would need more heap than a backup has. */
  static final int PROCESSORS = Math.min(Runtime.getRuntime().availableProcessors(), 3);

  private final ExecutorService threads;
  private volatile boolean isClosed;

  /**
   * @param <E> what it throws beside {@link IOException}
   */
  interface Task<T, E extends Exception> {
    T get() throws IOException, E;
  }

  Workers(String name, int count) {
    threads =
        Executors.newFixedThreadPool(
            count, Thread.ofPlatform().daemon().name("kv-" + name + "-", 0).factory());
  }

  /** Returns a task that waits for this one, and has its result. */
  <T, E extends Exception> Task<T, E> start(Task<T, E> task) {
    var result = new CompletableFuture<T>();
    threads.execute(
        () -> {
          try {
            if (!isClosed) {
              result.complete(task.get());
            }
          } catch (Throwable e) {
            result.completeExceptionally(new CompletionException(e));
          }
        });
    return () -> Workers.<T, E>await(result);
  }

  @SuppressWarnings("unchecked") // the task throws no other checked exception
  private static <T, E extends Exception> T await(CompletableFuture<T> result) throws E {
    try {
      return result.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Exception failure) {
        throw (E) failure;
      }
      throw e;
    }
  }

  /** Nobody awaits a result any more, so a long task may end early. */
  boolean isClosed() {
    return isClosed;
  }

  /** Drops the tasks that wait, and awaits those that run: none changes anything afterwards. */
  @Override
  public void close() {
    isClosed = true;
    threads.close();
  }
}
