package dev.kvorum.client.call;

/** Makes the threads of the client, which must not keep a program alive. */
public final class Daemons {
  private Daemons() {}

  public static Thread start(String name, Runnable task) {
    Thread thread = create(name, task);
    thread.start();
    return thread;
  }

  /** Returns false if no thread can be started, as at a container's limit of processes. */
  public static boolean tryStart(String name, Runnable task) {
    try {
      start(name, task);
      return true;
    } catch (OutOfMemoryError noThread) {
      ClientLog.debug("The thread " + name + " can't be started: " + noThread.getMessage());
      return false;
    }
  }

  /** Runs the task on this thread if no other can be started. */
  public static void startOrRun(String name, Runnable task) {
    if (!tryStart(name, task)) {
      task.run();
    }
  }

  public static Thread create(String name, Runnable task) {
    var thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}
