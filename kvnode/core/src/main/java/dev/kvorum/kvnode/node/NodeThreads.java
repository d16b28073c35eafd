package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.Shortages;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.system.ProcessLimits;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.stream.IntStream;

/**
 * The node's platform threads, by name. An uncaught exception in one ends the process at once: a
 * replica that went on without a part of its node could break its guarantees, while the other nodes
 * can replace a dead one.
 */
public final class NodeThreads {

  private static final System.Logger LOG = System.getLogger(NodeThreads.class.getName());
  private static final int EXIT_CODE = 70;

  private final Map<String, List<Thread>> threads = new ConcurrentHashMap<>();
  private final Thread.UncaughtExceptionHandler onFailure;

  public NodeThreads() {
    this(NodeThreads::halt);
  }

  /** For a node without users' data, whose failure need not end the process. */
  public NodeThreads(Thread.UncaughtExceptionHandler onFailure) {
    this.onFailure = onFailure;
  }

  /**
   * For threads of libraries and requests: only a broken invariant or an {@link Error} ends the
   * process; other exceptions fail only the request.
   */
  public static void haltIfFatal(Thread thread, Throwable failure) {
    if (failure instanceof Invariant.Broken || failure instanceof Error) {
      halt(thread, failure);
    } else {
      LOG.log(System.Logger.Level.WARNING, thread.getName() + " ended by an exception", failure);
    }
  }

  /** Ends the process, also if the failure can't be logged. */
  public static void halt(Thread thread, Throwable failure) {
    try {
      String advice = Shortages.isOfThreads(failure) ? "; " + ProcessLimits.MORE_THREADS : "";
      LOG.log(
          System.Logger.Level.ERROR,
          thread.getName() + " failed: the node stops at once" + advice,
          failure);
    } finally {
      Runtime.getRuntime().halt(EXIT_CODE);
    }
  }

  void start(String name, Runnable work) {
    startAll(name, List.of(work));
  }

  /** Starts a thread for each task. All but the first have a number after the name. */
  void startAll(String name, List<? extends Runnable> tasks) {
    List<Thread> all =
        IntStream.range(0, tasks.size())
            .mapToObj(i -> thread(i == 0 ? name : name + "-" + i, tasks.get(i)))
            .toList();
    threads.put(name, all);
    all.forEach(Thread::start);
  }

  ThreadFactory factory(String name) {
    return work -> thread(name, work);
  }

  void join(String name) {
    try {
      for (Thread thread : Objects.requireNonNull(threads.get(name))) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Thread thread(String name, Runnable work) {
    return Thread.ofPlatform()
        .daemon()
        .name("kvorum-" + name)
        .uncaughtExceptionHandler(onFailure)
        .unstarted(work);
  }
}
