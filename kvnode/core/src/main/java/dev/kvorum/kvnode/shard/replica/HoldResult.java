package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.shard.machine.read.ShardView;

/** How a leader answers the request to hold its writes. */
public sealed interface HoldResult {

  /**
   * The view has all that the shard has committed, and the leader proposes nothing more.
   *
   * @param view the receiver closes it
   * @param stampMillis the shard's time when the hold began
   */
  record Held(ShardView view, long term, long stampMillis) implements HoldResult {}

  /** The leader holds for another cut, or rests after a snapshot. */
  record Busy() implements HoldResult {}

  /** The replica doesn't lead, or the hold has ended without a view. */
  record Refused(String why) implements HoldResult {}
}
