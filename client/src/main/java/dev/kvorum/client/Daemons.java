package dev.kvorum.client;

/** Starts the threads of the client, which must not keep a program alive. */
final class Daemons {
  private Daemons() {}

  static Thread start(String name, Runnable task) {
    var thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
