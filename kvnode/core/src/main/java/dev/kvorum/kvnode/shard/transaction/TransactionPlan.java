package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionPart;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** How the next attempt of a transaction goes, by what the attempts before have met. */
final class TransactionPlan {

  private static final int ATTEMPTS_BY_AGE_MAX = 8;
  private static final long PAUSE_NANOS = Duration.ofMillis(1).toNanos();

  /** How an attempt takes its locks without a deadlock (safety rule T9). */
  enum Order {
    /** One part after the other; each waits for any lock. */
    BY_HASH,
    /** All parts at once; they wait for older attempts that do the same. */
    BY_AGE
  }

  private final Transaction transaction;
  private final long deadlineNanos;

  /** The hashes at which shards have said that they begin or end, ahead of the map. */
  private final Set<Long> boundaries = new HashSet<>();

  private byte @Nullable [] digest;
  private boolean isInOrder;
  private int conflicts;
  private boolean mayBeCommitted;

  TransactionPlan(Transaction transaction, long deadlineNanos) {
    this.transaction = transaction;
    this.deadlineNanos = deadlineNanos;
  }

  byte[] digest() {
    if (digest == null) {
      digest = StepCodec.digestOf(transaction);
    }
    return digest;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  Transaction transaction() {
    return transaction;
  }

  /**
   * By hash no other attempt can make it begin again, but that takes a round for each part. So it
   * first loses as many.
   */
  Order order(int parts) {
    return isInOrder || parts == 2 || conflicts >= Math.min(parts, ATTEMPTS_BY_AGE_MAX)
        ? Order.BY_HASH
        : Order.BY_AGE;
  }

  /**
   * Before the next attempt. After a second conflict, the lock is likely one that no age may wait
   * for.
   */
  long pauseNanos(int parts) {
    return conflicts > 1 && order(parts) == Order.BY_AGE ? PAUSE_NANOS << conflicts : 0;
  }

  void goInOrder() {
    isInOrder = true;
  }

  /** The parts by ascending hash; the last one is the home's. */
  List<TransactionPart> parts(List<ShardDescriptor> shards) {
    NavigableSet<Long> starts = new TreeSet<>(boundaries);
    shards.forEach(shard -> starts.add(shard.range().from()));
    List<Transaction.Op> operations = transaction.operations();
    Map<Long, List<Integer>> positions = new TreeMap<>();
    for (int i = 0; i < operations.size(); i++) {
      Long start = starts.floor(Integer.toUnsignedLong(PartitionKey.hash(operations.get(i).key())));
      positions.computeIfAbsent(start == null ? 0 : start, _ -> new ArrayList<>()).add(i);
    }
    return positions.values().stream()
        .map(some -> new TransactionPart(some.stream().map(operations::get).toList(), some))
        .toList();
  }

  /** The outcome for the client after a shard's answer; empty if another attempt may get one. */
  Optional<Outcome.OfWrite> after(Outcome.OfWrite answer) {
    switch (answer) {
      case Outcome.PartlyOwned(HashRange owned) ->
          boundaries.addAll(List.of(owned.from(), owned.to()));
      case Outcome.Locked _, Outcome.MayDeadlock _ -> conflicts++;
      default -> {
        return Optional.of(answer);
      }
    }
    return Optional.empty();
  }

  /** The same when an attempt may have committed. With a request id the next one finds out. */
  Optional<Outcome.OfWrite> afterDoubt() {
    mayBeCommitted = true;
    return transaction.isRepeatable() ? Optional.empty() : Optional.of(new Outcome.Unknown());
  }

  /**
   * @param last the outcome of the last attempt; empty if the time is over without one
   */
  Outcome.OfWrite result(Optional<Outcome.OfWrite> last) {
    // A prepare that still waits for a lock at the deadline looks like one without a leader.
    Outcome.OfWrite outcome =
        last.filter(answer -> !(answer instanceof Outcome.NoLeader))
            .orElseGet(() -> conflicts > 0 ? new Outcome.Locked() : new Outcome.NoLeader());
    return mayBeCommitted && outcome instanceof Outcome.Refusal ? new Outcome.Unknown() : outcome;
  }
}
