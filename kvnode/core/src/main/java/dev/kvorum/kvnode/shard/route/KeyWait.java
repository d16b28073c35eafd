package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.line.Awaited;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A put or a get that waits for its key. The line only tells when to try. Each try is an ordinary
 * write or read, and so is the last one when the time is over (safety rules W1 and W3).
 *
 * @param endNanos of the wait
 * @param timeoutNanos of each try, and of each search for the line
 */
public record KeyWait(
    KeyValueStore store,
    Clock clock,
    String keyspace,
    long endNanos,
    long timeoutNanos,
    Client client) {

  /** After a call that was in vain. A former leader may go on calling for a moment. */
  private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

  /** The connection of the request, which the HTTP server watches during a wait. */
  @FunctionalInterface
  public interface Client {

    /**
     * Runs a wait, and throws if the request must not go on afterwards.
     *
     * @param wait gets a condition that cancels it. Whoever makes that true unparks the thread.
     */
    void during(Consumer<BooleanSupplier> wait);
  }

  /**
   * A put with a request id gets only one try, since the shard remembers its failure too.
   *
   * @param put on the condition that the key is absent
   * @param waitedNanos how long its client has waited before this request
   */
  public Outcome.OfWrite put(Command.Put put, long waitedNanos) {
    long sinceNanos = clock.nanos() - waitedNanos;
    Optional<RecordLookup> repeat = put.requestId().map(_ -> RecordLookup.ofRepeat(put));
    while (true) {
      var turn = new Awaited.Turn(put.key(), clock.nanos() - sinceNanos);
      JoinResult joined = store.join(keyspace, turn, repeat, endNanos, deadlineNanos());
      if (joined instanceof JoinResult.Refused(Outcome.Refusal why)) {
        return why;
      }
      try (var place = (LinePlace) joined) {
        boolean hasWaited = await(place);
        if (place.isLost() && !isOver()) {
          continue;
        }
        if (!place.isCalled()) {
          place.leaveForLastTry();
        }
        Outcome.OfWrite outcome = store.write(keyspace, put, deadlineNanos());
        if (!(outcome instanceof Outcome.PreconditionFailed) || put.isRepeatable() || isOver()) {
          return outcome;
        }
        pauseUnless(hasWaited);
      }
    }
  }

  /**
   * @param isKnown whether the client has the key in this version already; empty: a missing key
   */
  public Outcome.OfRead get(byte[] key, Consistency consistency, Predicate<OptionalLong> isKnown) {
    if (store.isLeaderless(keyspace)) {
      return new Outcome.NeedsRaft(keyspace);
    }
    for (boolean hasWaited = true; ; ) {
      Outcome.OfRead outcome = store.read(keyspace, key, consistency, deadlineNanos());
      OptionalLong version = versionOf(outcome);
      if (outcome instanceof Outcome.Refusal || !isKnown.test(version) || isOver()) {
        return outcome;
      }
      outcome = null; // a parked thread would keep the value in the heap, where nothing counts it
      pauseUnless(hasWaited);
      var change = new Awaited.Change(key, version);
      JoinResult joined = store.join(keyspace, change, Optional.empty(), endNanos, deadlineNanos());
      if (joined instanceof JoinResult.Refused(Outcome.Refusal why)) {
        return why;
      }
      try (var place = (LinePlace) joined) {
        hasWaited = await(place);
      }
    }
  }

  private static OptionalLong versionOf(Outcome.OfRead outcome) {
    return outcome instanceof Outcome.Found found
        ? OptionalLong.of(found.version())
        : OptionalLong.empty();
  }

  /** Returns false if it has not waited. */
  private boolean await(LinePlace place) {
    if (place.isCalled() || isOver()) {
      return false;
    }
    client.during(isCancelled -> place.await(endNanos, isCancelled));
    return true;
  }

  private void pauseUnless(boolean hasWaited) {
    if (!hasWaited && !isOver()) {
      client.during(_ -> clock.sleepNanos(this, PAUSE_NANOS));
    }
  }

  private boolean isOver() {
    return clock.nanos() - endNanos >= 0;
  }

  private long deadlineNanos() {
    return clock.nanos() + timeoutNanos;
  }
}
