package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.NotDoneException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Lets a command with many requests wait for its user's rate limit, also beyond its timeout. */
public final class RateLimitRetry {
  public static final Duration PAUSE = Duration.ofSeconds(1);

  private RateLimitRetry() {}

  static <T> T call(Supplier<T> call) {
    while (true) {
      try {
        return call.get();
      } catch (NotDoneException failed) {
        if (!failed.is("rate-limited")) {
          throw failed;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }
}
