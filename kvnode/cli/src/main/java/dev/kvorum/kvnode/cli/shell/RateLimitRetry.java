package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.NotDoneException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Lets a command with many requests wait for its user's rate limit, also beyond its timeout. */
public final class RateLimitRetry {
  private static volatile Duration pause = Duration.ofSeconds(1);

  private RateLimitRetry() {}

  /** How long a command waits after a node has answered 429. */
  public static Duration pause() {
    return pause;
  }

  /** Tests shorten the pause. */
  public static void setPause(Duration other) {
    pause = other;
  }

  static <T> T call(Supplier<T> call) {
    while (true) {
      try {
        return call.get();
      } catch (NotDoneException failed) {
        if (!failed.is("rate-limited")) {
          throw failed;
        }
        LockSupport.parkNanos(pause.toNanos());
      }
    }
  }
}
