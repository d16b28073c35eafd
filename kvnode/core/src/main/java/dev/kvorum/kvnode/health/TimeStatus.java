package dev.kvorum.kvnode.health;

import java.util.List;

/**
 * What a node knows to be wrong with time. It travels as JSON in the node's overview.
 *
 * @param outages of the shards that this node leads, without those of dropped keyspaces
 * @param lastCounted the last outage that each of those shards has counted, if it has one
 */
public record TimeStatus(OwnDate date, List<ShardOutage> outages, List<CountedOutage> lastCounted) {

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
   * @param stepBackMillis how far the date had gone back before the gap; 0 if it had not
   */
  public record ShardOutage(
      long shard, long fromMillis, long millis, boolean counting, long stepBackMillis) {}

  /**
   * @param fromMillis the date at which it began
   */
  public record CountedOutage(long shard, long fromMillis, long millis) {}

  public List<ShardOutage> undecided() {
    return outages.stream().filter(outage -> !outage.counting()).toList();
  }
}
