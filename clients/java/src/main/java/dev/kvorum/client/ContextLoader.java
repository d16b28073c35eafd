package dev.kvorum.client;

import org.jspecify.annotations.Nullable;

/**
 * The context class loader for the application's code on the client's threads. In Spring Boot's jar
 * and in Tomcat, the system class loader doesn't know the application's classes.
 */
record ContextLoader(@Nullable ClassLoader loader) {
  static ContextLoader current() {
    return new ContextLoader(Thread.currentThread().getContextClassLoader());
  }

  /** This one, unless it is only the default that the threads of shared pools have. */
  ContextLoader or(ContextLoader other) {
    return loader == null || loader == ClassLoader.getSystemClassLoader() ? other : this;
  }

  /** The thread doesn't keep the loader after the task. */
  Runnable around(Runnable task) {
    return () -> {
      Thread thread = Thread.currentThread();
      ClassLoader before = thread.getContextClassLoader();
      thread.setContextClassLoader(loader);
      try {
        task.run();
      } finally {
        thread.setContextClassLoader(before);
      }
    };
  }
}
