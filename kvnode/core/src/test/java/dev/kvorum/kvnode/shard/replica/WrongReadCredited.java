package dev.kvorum.kvnode.shard.replica;

import java.lang.reflect.Field;
import java.util.Deque;

/** Code of a mutant: any read index serves all requests in flight, also those sent after it. */
public final class WrongReadCredited {

  private WrongReadCredited() {}

  static boolean isInFlight(PendingReads reads, long token) {
    try {
      Field inFlight = PendingReads.class.getDeclaredField("inFlight");
      inFlight.setAccessible(true);
      return !((Deque<?>) inFlight.get(reads)).isEmpty();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the mutant no longer fits for token " + token, e);
    }
  }
}
