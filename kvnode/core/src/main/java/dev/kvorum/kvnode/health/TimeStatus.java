package dev.kvorum.kvnode.health;

import java.util.List;

/**
 * What a node knows to be wrong with time. It travels as JSON in the node's overview.
 *
 * @param outages of the shards that this node leads, without those of dropped keyspaces
 */
public record TimeStatus(OwnDate date, List<ShardOutage> outages) {

  /**
   * @param millis the date of this node's own clock
   * @param aheadMillis how far that clock is ahead of the date that the node uses
   * @param wrong whether the clock has differed from that of the majority for a while
   * @param disputed whether this node has heard a majority for a while, and no date is agreed
   */
  public record OwnDate(long millis, long aheadMillis, boolean wrong, boolean disputed) {}

  /**
   * A measured gap in a shard's time.
   *
   * @param fromMillis the date at which it began
   * @param counting false while it awaits an administrator's decision
   */
  public record ShardOutage(long shard, long fromMillis, long millis, boolean counting) {}

  public List<ShardOutage> undecided() {
    return outages.stream().filter(outage -> !outage.counting()).toList();
  }
}
