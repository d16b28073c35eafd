package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/**
 * Tells whether this node has compared its date with those of the others since its start. Until
 * then the date may be that of a minority, and must not become durable. Unlike an agreement, the
 * check also ends where clocks differ for good. Thread-safe.
 */
public final class DateCheck {

  /** Several pings to each connected node are answered in this time. */
  private static final long HEARING_NANOS = Duration.ofSeconds(2).toNanos();

  private static final long CONNECTING_NANOS = Duration.ofSeconds(3).toNanos();

  public enum State {
    /** The answers of other nodes are expected. */
    PENDING,
    /** The node reaches no majority, so waiting is of no use. */
    CUT_OFF,
    CHECKED
  }

  private final NodeContext node;
  private final LongPredicate isConnected;
  private OptionalLong firstTickNanos = OptionalLong.empty();

  /** Since when the node has reached a majority of meta's voters. */
  private OptionalLong connectedNanos = OptionalLong.empty();

  private volatile State state = State.PENDING;

  public DateCheck(NodeContext node, LongPredicate isConnected) {
    this.node = node;
    this.isConnected = isConnected;
  }

  public State state() {
    if (!node.clock().isDateGuessed()) {
      return State.CHECKED;
    }
    // After a partition, a write may get its quorum before the next tick.
    State last = state;
    return last == State.CUT_OFF && reachesMajority() ? State.PENDING : last;
  }

  public boolean isChecked() {
    return state() == State.CHECKED;
  }

  /** On the thread that sends the pings, so that their time is counted only while they are sent. */
  public void tick(long now) {
    if (!isChecked()) {
      node.map().state().ifPresent(cluster -> state = judge(cluster, now));
    }
  }

  private State judge(ClusterState cluster, long now) {
    if (cluster.nodes().stream().allMatch(each -> each.id() == node.self())) {
      return State.CHECKED;
    }
    long first = firstTickNanos.orElse(now);
    firstTickNanos = OptionalLong.of(first);
    if (!reachesMajority()) {
      connectedNanos = OptionalLong.empty();
      return now - first < CONNECTING_NANOS ? State.PENDING : State.CUT_OFF;
    }
    long connected = connectedNanos.orElse(now);
    connectedNanos = OptionalLong.of(connected);
    return now - connected < HEARING_NANOS ? State.PENDING : State.CHECKED;
  }

  private boolean reachesMajority() {
    ShardDescriptor meta = node.map().shard(ShardDescriptor.META).orElseThrow();
    return meta.spareVoters(voter -> voter == node.self() || isConnected.test(voter)) >= 0;
  }
}
