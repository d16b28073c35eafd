package dev.kvorum.kvnode.cli.shell;

import java.util.concurrent.locks.LockSupport;

/**
 * Ends a command in order when the process is told to end, by Ctrl-C or by a closed terminal, as
 * long as this is open.
 */
public final class StopAtSignal implements AutoCloseable {

  private final Thread hook;
  private volatile boolean signalled;

  /**
   * @param stop returns when everything is done; the process ends then
   */
  public StopAtSignal(Runnable stop) {
    hook =
        new Thread(
            () -> {
              signalled = true;
              stop.run();
            },
            "kv-stop");
    Runtime.getRuntime().addShutdownHook(hook);
  }

  public boolean isSignalled() {
    return signalled;
  }

  /** Leaves the last word to the hook. */
  public void awaitEndIfSignalled() {
    while (signalled) {
      LockSupport.park();
    }
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      awaitEndIfSignalled();
    }
  }
}
