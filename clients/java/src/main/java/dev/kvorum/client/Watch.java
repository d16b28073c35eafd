package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.Daemons;
import dev.kvorum.client.call.Transport;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A running {@link Keyspace#watch} or {@link Keyspace#watchAll}. It has a daemon thread and a
 * connection, and resumes at another node after any break or 15 s of silence. It runs until it is
 * closed, or until {@link WatchListener#onError}. Thread-safe.
 */
public final class Watch implements AutoCloseable {
  /** So that the last attempt can end, and name the reason. */
  private static final long GRACE_MILLIS = 1000;

  private final Transport transport;
  private final WatchLoop loop;
  private final Runnable closeAction = this::close;

  private Watch(Transport transport, WatchLoop loop) {
    this.transport = transport;
    this.loop = loop;
  }

  static Watch begin(KeyspaceCalls calls, WatchRequest request, WatchListener listener) {
    var begun = new CompletableFuture<Boolean>();
    var watch = new Watch(calls.transport(), new WatchLoop(calls, request, listener, begun));
    if (!calls.transport().onClose(watch.closeAction)) {
      throw WatchStream.notDone(calls, new CallFailedException(Transport.CLOSED));
    }
    try {
      Daemons.start("kvorum-watch", calls.settings().callerLoader().around(watch::run));
    } catch (OutOfMemoryError noThread) {
      calls.transport().forget(watch.closeAction);
      throw noThread;
    }
    String reason;
    try {
      begun.get(calls.settings().timeout().toMillis() + GRACE_MILLIS, TimeUnit.MILLISECONDS);
      return watch;
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof Error error) {
        throw error;
      }
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(failed.getCause());
    } catch (TimeoutException late) {
      reason = "no node has sent a position in time";
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      reason = "the thread is interrupted";
    }
    watch.close();
    throw WatchStream.notDone(calls, new CallFailedException(reason));
  }

  private void run() {
    try {
      loop.run();
    } finally {
      transport.forget(closeAction);
    }
  }

  /**
   * Returns the position behind the last call of the listener that has returned, for {@link
   * From#cursor}. It is empty while keys are listed.
   */
  public Optional<String> cursor() {
    return loop.cursor();
  }

  /**
   * Ends the watch without waiting for the listener, whose present call may still run. The listener
   * may call this.
   */
  @Override
  public void close() {
    loop.close();
  }
}
