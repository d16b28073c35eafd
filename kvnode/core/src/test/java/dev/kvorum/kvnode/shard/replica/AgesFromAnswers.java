package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.lang.reflect.Field;
import java.util.Deque;

/**
 * A mutant: counts the age of a stale read from the answer to a probe, not from the time when it
 * was sent.
 */
public final class AgesFromAnswers {

  private AgesFromAnswers() {}

  @SuppressWarnings("unchecked") // the field's own type
  static void ready(PendingReads reads, long token, long index, ReplicaDriver replica) {
    try {
      Field context = ReplicaDriver.class.getDeclaredField("context");
      context.setAccessible(true);
      long now = ((ReplicaContext) context.get(replica)).clock().nanos();
      Field field = PendingReads.class.getDeclaredField("inFlight");
      field.setAccessible(true);
      var inFlight = (Deque<PendingReads.Request>) field.get(reads);
      for (int i = 0; i < inFlight.size(); i++) {
        inFlight.addLast(new PendingReads.Request(now, inFlight.removeFirst().reads()));
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the mutant no longer fits", e);
    }
    reads.ready(token, index);
  }
}
