package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.route.LocalShard.ReadPermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** The permissions of several replicas for one read. The thread that creates it waits for them. */
final class ReadPermissions {

  private final List<LocalShard> shards;
  private final Consistency consistency;
  private final long deadlineNanos;
  private final AtomicReferenceArray<ReadPermission> answers;
  private final AtomicInteger open;
  private final ResultWaiter<Boolean> answered = new ResultWaiter<>();
  private Runnable whenAnswered = () -> {};
  private int asked;

  /**
   * @param shards at least one
   */
  ReadPermissions(List<LocalShard> shards, Consistency consistency, long deadlineNanos) {
    this.shards = shards;
    this.consistency = consistency;
    this.deadlineNanos = deadlineNanos;
    answers = new AtomicReferenceArray<>(shards.size());
    open = new AtomicInteger(shards.size());
  }

  /**
   * @param task runs before the waiting thread goes on; must not block
   */
  void whenAnswered(Runnable task) {
    whenAnswered = task;
  }

  boolean areAsked() {
    return asked > 0;
  }

  /** Doesn't wait. */
  void askAll() {
    while (askNext()) {}
  }

  /** Asks one more replica, and returns whether others are left. One thread at a time. */
  boolean askNext() {
    int place = asked++;
    shards
        .get(place)
        .requestPermission(
            consistency,
            deadlineNanos,
            permission -> {
              answers.set(place, permission);
              if (open.decrementAndGet() == 0) {
                whenAnswered.run();
                answered.accept(true);
              }
            });
    return asked < shards.size();
  }

  boolean areAnswered() {
    return open.get() == 0;
  }

  void await() {
    answered.await();
  }

  /** Empty if all are granted. */
  Optional<ShardScan> refusal() {
    List<Long> unavailable = new ArrayList<>();
    for (int i = 0; i < shards.size(); i++) {
      if (answers.get(i) instanceof ReadPermission.Refused(Outcome.Refusal why)) {
        if (!(why instanceof Outcome.NoLeader)) {
          return Optional.of(new ShardScan.Refused(why));
        }
        unavailable.add(shards.get(i).replica().shard());
      }
    }
    return unavailable.isEmpty()
        ? Optional.empty()
        : Optional.of(new ShardScan.Unavailable(unavailable));
  }

  /** To be checked after the read. */
  boolean stillHold() {
    for (int i = 0; i < shards.size(); i++) {
      if (!shards.get(i).stillHolds((ReadPermission.Granted) answers.get(i))) {
        return false;
      }
    }
    return true;
  }
}
