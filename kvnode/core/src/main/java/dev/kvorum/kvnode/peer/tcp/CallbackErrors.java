package dev.kvorum.kvnode.peer.tcp;

/**
 * Passes exceptions of other layers' callbacks to the uncaught exception handler, so that the lane
 * goes on.
 */
final class CallbackErrors {

  private CallbackErrors() {}

  static void report(RuntimeException thrown) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
  }
}
