package dev.kvorum.kvnode.kube;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** One watch, until the server ends it or it is so old that it may be dead. */
final class WatchSession {

  private static final System.Logger LOG = System.getLogger(WatchSession.class.getName());

  /** A watch is replaced at this age, as a silently broken connection reports no changes. */
  private static final long OLD_NANOS = Duration.ofMinutes(2).toNanos();

  private final AtomicBoolean ended = new AtomicBoolean();
  private final long begunNanos = System.nanoTime();
  private final AutoCloseable watch;

  private WatchSession(KubernetesApi kubernetesApi, String version, Runnable onChange) {
    watch =
        kubernetesApi.watch(
            version,
            onChange,
            () -> {
              if (!ended.getAndSet(true)) {
                onChange.run();
              }
            });
  }

  /**
   * @param onChange called for each change, and at the end
   */
  static WatchSession begin(KubernetesApi kubernetesApi, String version, Runnable onChange) {
    return new WatchSession(kubernetesApi, version, onChange);
  }

  /** Returns false if the watch has ended; ends it first if it is too old. */
  boolean isAlive() {
    if (System.nanoTime() - begunNanos > OLD_NANOS) {
      end();
    }
    return !ended.get();
  }

  void end() {
    ended.set(true);
    try {
      watch.close();
    } catch (Exception e) { // the connection is no longer needed
      LOG.log(System.Logger.Level.DEBUG, "a watch ended badly", e);
    }
  }
}
