package dev.kvorum.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A read of {@link Keyspace#update} or {@link Keyspace#transact}. It makes the write that may
 * follow it: that write holds only if the key is unchanged, and a put keeps the key's TTL.
 *
 * @param clusterKeepsTtls whether all nodes take {@link Option#keepTtl}
 * @param endNanos when the reply arrived
 */
record KeyRead(Optional<Entry> entry, Reply reply, boolean clusterKeepsTtls, long endNanos) {

  /** Asks for the key's deadline. The answer also says whether the cluster keeps TTLs. */
  static KeyspaceCalls.Begun askingForDeadline(KeyspaceCalls.Begun begun) {
    return begun.withHeader("Kvorum-Want-Deadline", "true");
  }

  /** Renewals of a lease don't disturb a function that ignores its TTL. */
  Condition unchanged() {
    return Condition.unchanged(entry)
        .withDeadline(
            entry.filter(Entry::isTtlRead).isPresent() ? reply.deadline() : Optional.empty());
  }

  /** Returns the write with its condition. A put without a TTL of its own keeps that of the key. */
  Operation ifUnchanged(Operation write) {
    if (write.type() != Operation.Type.PUT || write.options().setsTtl()) {
      return write.with(unchanged(), write.options());
    }
    if (entry.isEmpty()) {
      return write.with(unchanged(), CallOptions.NONE);
    }
    if (clusterKeepsTtls) {
      return write.with(unchanged(), only(Option.keepTtl()));
    }
    // Without the deadline in the condition, this put could undo a touch that came after the read.
    return write.with(unchanged().withDeadline(reply.deadline()), only(timeLeft()));
  }

  private Option timeLeft() {
    long passedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - endNanos);
    return reply
        .ttl()
        .map(ttl -> Option.timeLeft(Math.max(1, ttl.toMillis() - passedMillis)))
        .orElseGet(Option::noTtl);
  }

  private static CallOptions only(Option option) {
    return CallOptions.of("put", List.of(option.kind), option);
  }
}
