package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.format.Counters;
import java.util.List;
import java.util.OptionalLong;

/**
 * One of two shards just before their merge. All replicas read the same from their donors, as a
 * frozen shard's state doesn't change.
 */
record MergingShard(
    ShardState state,
    Counters counters,
    List<ShardTable> tables,
    ShardTime time,
    ExpiryIndex expiryIndex,
    DueRemovals removals) {
  /**
   * Decides the counters of the merged shard. The receiver keeps its time, and the donor's times
   * are shifted (safety rule A26). Loading shards have dates as deadlines, which stay.
   *
   * <p>A merge in a log from before 0.6.0 shifts nothing, as no date is logged before it. Meta had
   * compared the times of both shards if the donor has deadlines. Otherwise the receiver keeps its
   * time if it has deadlines, however late they were written (safety rule A9).
   */
  ShardTable.Merge absorbing(MergingShard donor) {
    OptionalLong shift =
        state.settings().loading()
            ? OptionalLong.empty()
            : time.shiftOf(donor.time, counters.stampMillis(), donor.counters.stampMillis());
    boolean keepsItsTime =
        shift.isPresent() || !donor.removals.hasDeadlines() && expiryIndex.hasRows(state.range());
    Counters merged =
        counters.absorbing(
            keepsItsTime ? donor.counters.at(counters.stampMillis()) : donor.counters);
    return new ShardTable.Merge(asSide(), donor.asSide(), merged, shift.orElse(0));
  }

  private ShardTable.Side asSide() {
    return new ShardTable.Side(state.range(), counters, tables);
  }
}
