package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.shard.machine.time.AgreedDate;
import dev.kvorum.kvnode.shard.machine.time.DateJumps;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.util.Optional;

/**
 * Gives the leaders on this node a turn when they may have to log the date: when a date is agreed,
 * and when it has jumped. A quiet shard may otherwise have no turn for many seconds. It also drives
 * the check of the date after a start.
 */
final class DateFeature implements NodeFeature {

  private final NodeServices node;

  /** Empty while no date can be logged. */
  private Optional<DateJumps> known = Optional.empty();

  DateFeature(NodeServices node) {
    this.node = node;
  }

  @Override
  public void tick(long now) {
    Optional<DateJumps> before = known;
    node.dateCheck().tick(now);
    known = node.clock().agreedDate().map(AgreedDate::jumps);
    if (known.isPresent() && !known.equals(before)) {
      node.local().replicas().stream()
          .filter(RaftReplica::leads)
          .forEach(replica -> replica.execute(() -> {}));
    }
  }
}
