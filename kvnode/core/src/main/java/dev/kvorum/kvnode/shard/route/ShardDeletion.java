package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Lets the shards of a large range delete their keys themselves, in rounds of one command for each
 * shard. The first round deletes nothing, and fixes the versions up to which keys are deleted.
 *
 * <p>It stops when a shard can't go on in this way: a transaction has locked a key of the range, a
 * split has divided the shard, or the cluster's feature level is too low. {@link RangeDeletion}
 * then deletes the rest page by page.
 */
final class ShardDeletion {

  /** A few milliseconds of a replica's thread. */
  private static final StepSize ROWS_MAX = new StepSize("keys that a shard deletes", 2048, 1);

  private final RangeDeletion.Call call;
  private final KeyRange range;

  /** The next command of each shard that has keys left. */
  private List<DeleteKeys> next;

  private long deleted;
  private boolean isUnknown;
  private boolean isStopped;

  ShardDeletion(RangeDeletion.Call call, KeyRange range, List<HashRange> shards) {
    this.call = call;
    this.range = range;
    HashRange hashes = PartitionKey.hashesOf(range);
    next =
        shards.stream()
            .filter(shard -> shard.from() < hashes.to() && hashes.from() < shard.to())
            .map(shard -> new DeleteKeys(shard, range, 0, 0))
            .toList();
  }

  /** It deletes some keys however near the deadline is, unless it has to stop. */
  void run() {
    runRound();
    for (boolean isFirst = true;
        !next.isEmpty() && !isStopped && (isFirst || !call.isOver()) && call.mayGoOn();
        isFirst = false) {
      runRound();
    }
  }

  private void runRound() {
    List<Outcome.OfWrite> outcomes =
        Parallel.map(
            next,
            command ->
                call.context().store().deleteKeys(call.keyspace(), command, call.untilNanos()),
            call.context().threads());
    List<DeleteKeys> left = new ArrayList<>();
    for (int i = 0; i < next.size(); i++) {
      DeleteKeys sent = next.get(i);
      if (outcomes.get(i) instanceof Outcome.KeysDeleted done) {
        deleted += done.keys();
        done.next()
            .map(key -> new KeyRange(key.bytes(), range.end()))
            .map(rest -> new DeleteKeys(sent.hashes(), rest, done.upToVersion(), ROWS_MAX.get()))
            .ifPresent(left::add);
      } else {
        isStopped = true;
        isUnknown |= outcomes.get(i) instanceof Outcome.Unknown && sent.rowsMax() > 0;
        left.add(sent);
      }
    }
    next = left;
  }

  long deleted() {
    return deleted;
  }

  /** Whether a shard may have deleted keys that are not counted. */
  boolean isUnknown() {
    return isUnknown;
  }

  /** From the first key that a shard has not looked at; empty if all are done. */
  Optional<KeyRange> rest() {
    return next.stream()
        .map(DeleteKeys::range)
        .min(Comparator.comparing(KeyRange::start, Arrays::compareUnsigned));
  }
}
