package dev.kvorum.kvnode.system;

import dev.kvorum.kvnode.raft.Invariant;
import java.time.Duration;

/**
 * A loop without state, which begins again after an exception. This suits loops that read what
 * other machines send: if they ended the process, one bad answer could end all nodes of a cluster.
 * A broken invariant and an {@link Error} still end the process.
 */
public record RestartingTask(Runnable work) implements Runnable {

  private static final System.Logger LOG = System.getLogger(RestartingTask.class.getName());
  private static final Duration PAUSE = Duration.ofSeconds(1);

  @Override
  public void run() {
    try {
      while (!completes()) {
        Thread.sleep(PAUSE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean completes() {
    try {
      work.run();
      return true;
    } catch (Invariant.Broken e) {
      throw e;
    } catch (RuntimeException e) {
      String name = Thread.currentThread().getName();
      LOG.log(System.Logger.Level.ERROR, name + " failed, and begins again", e);
      return false;
    }
  }
}
