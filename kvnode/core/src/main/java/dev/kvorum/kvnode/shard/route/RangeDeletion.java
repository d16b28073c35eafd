package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Deletes the keys of a range. It is not atomic: a key that is unchanged from beginning to end is
 * gone, and one that is written meanwhile may stay. A range of more than a page is left to {@link
 * ShardDeletion}. What that can't do is deleted page by page, while the next page is read.
 * Leaderless keyspaces have no conditions, so there a write may go after its page was read.
 *
 * @param pages reads from {@code store}
 * @param mayGoOn is asked before each page and each round, on the calling thread
 * @param threads runs each task on a thread of its own
 * @param pageRowsMax it holds two pages at a time
 */
public record RangeDeletion(
    KeyValueStore store,
    Pages pages,
    BooleanSupplier mayGoOn,
    Executor threads,
    Clock clock,
    int pageRowsMax) {

  /** Of the keys of a page. */
  public static final StepSize PAGE_BYTES_MAX =
      new StepSize("bytes of a deleted page", 256 << 10, 8);

  /** Calls may end this long after the deadline. Otherwise it leaves the last writes unknown. */
  private static final long GRACE_NANOS = Duration.ofSeconds(1).toNanos();

  /** As {@link KeyValueStore#scan}. */
  @FunctionalInterface
  public interface Pages {
    ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos);
  }

  /** How a deletion ended. */
  public sealed interface Result {}

  /**
   * @param rest is left, as time ran out or a shard refused; empty if the range is done
   */
  public record Deleted(long keys, Optional<KeyRange> rest) implements Result {}

  /** No key was deleted. */
  public record Refused(Outcome.Refusal why) implements Result {}

  /** Some keys may be deleted now, later or never. */
  public record Unknown() implements Result {}

  /** Returns when no deletion is under way any more. It gets on however near the deadline is. */
  public Result run(String keyspace, KeyRange range, long deadlineNanos) {
    var call = new Call(this, keyspace, deadlineNanos);
    ScanResult first = read(call, range);
    if (!(first instanceof ScanResult.Page page)
        || page.more().isEmpty()
        || page.rows().isEmpty()
        || store.isLeaderless(keyspace)) {
      return deletePages(call, range, first, 0);
    }
    Optional<KeyspaceLayout> layout = store.layout(keyspace);
    if (layout.isEmpty()) {
      return deletePages(call, range, first, 0);
    }
    var inShards =
        new ShardDeletion(
            call, new KeyRange(page.rows().getFirst().key(), range.end()), layout.get().shards());
    inShards.run();
    if (inShards.isUnknown()) {
      return new Unknown();
    }
    Optional<KeyRange> rest = inShards.rest();
    long deleted = inShards.deleted();
    if (rest.isEmpty() || (deleted > 0 && call.isOver())) {
      return new Deleted(deleted, rest);
    }
    // The shards can't go on by themselves. If they haven't even begun, the first page still holds.
    return deleted == 0 && call.mayGoOn()
        ? deletePages(call, range, first, 0)
        : deletePages(call, rest.get(), read(call, rest.get()), deleted);
  }

  private Result deletePages(Call call, KeyRange range, ScanResult first, long deletedBefore) {
    long deleted = deletedBefore;
    KeyRange rest = range;
    ScanResult read = first;
    while (read instanceof ScanResult.Page page) {
      Optional<ScanResult> next;
      var deletion = new PageDeletion(call, page.rows());
      try (deletion) {
        deletion.begin();
        next = page.more().filter(_ -> !call.isOver()).map(more -> read(call, more));
      }
      deleted += deletion.deleted();
      if (deletion.isUnknown()) {
        return new Unknown();
      }
      Optional<KeyRange> left = deletion.firstLeft().map(key -> new KeyRange(key, range.end()));
      if (deletion.refusal().isPresent()) {
        return refused(deletion.refusal().get(), deleted, left.orElseThrow());
      }
      if (left.isPresent() || next.isEmpty() || call.isOver()) {
        return new Deleted(deleted, left.or(page::more));
      }
      rest = page.more().orElseThrow();
      read = next.get();
    }
    return refused(((ScanResult.Refused) read).why(), deleted, rest);
  }

  private ScanResult read(Call call, KeyRange range) {
    if (!call.mayGoOn()) {
      return new ScanResult.Refused(new Outcome.NoLeader()); // any refusal ends the deletion
    }
    var request =
        new ScanRequest(
            range,
            Direction.FORWARD,
            Consistency.LINEARIZABLE,
            pageRowsMax,
            PAGE_BYTES_MAX.get(),
            Projection.KEYS);
    return pages.scan(call.keyspace(), request, call.untilNanos());
  }

  private static Result refused(Outcome.Refusal why, long deleted, KeyRange rest) {
    return deleted == 0 ? new Refused(why) : new Deleted(deleted, Optional.of(rest));
  }

  /** One call of {@link #run}. */
  record Call(RangeDeletion context, String keyspace, long deadlineNanos) {

    boolean mayGoOn() {
      return context.mayGoOn.getAsBoolean();
    }

    boolean isOver() {
      return context.clock.nanos() - deadlineNanos >= 0;
    }

    /** The deadline of its reads and writes. */
    long untilNanos() {
      return deadlineNanos + GRACE_NANOS;
    }
  }
}
