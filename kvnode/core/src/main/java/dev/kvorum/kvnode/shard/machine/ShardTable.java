package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import java.util.List;

/**
 * What a {@link KeyValueMachine} keeps in memory of one {@link RowKind}. Each change of it is also
 * in the engine's batch. Called on the replica thread.
 */
interface ShardTable {

  /** Replaces the table by what the engine has for the hashes that the shard owns. */
  void reload(Engine engine, HashRange own);

  /**
   * Forgets the rows of the child's partitions, and leaves them in the engine. Of rows about the
   * whole shard it writes copies for the child. This shard must never change the child's rows
   * again, as a replica of the child may read them much later.
   */
  void split(HashRange kept, HashRange child, Batch batch);

  /** Takes over the table of a frozen neighbour. */
  void absorb(Merge merge, Batch batch);

  /** The shard's time jumps forward. Only rows with {@link RowKind.Shift#AGE_IS_KEPT} change. */
  default void timeJumped(long millis, Batch batch) {}

  /**
   * @param merged the receiver's counters after the merge
   * @param shiftMillis what is added to the donor's deadlines. For ages there is {@link
   *     #jumpMillis}
   */
  record Merge(Side receiver, Side donor, Counters merged, long shiftMillis) {

    <T extends ShardTable> T ofDonor(Class<T> type) {
      return donor.tables().stream()
          .filter(type::isInstance)
          .map(type::cast)
          .findAny()
          .orElseThrow();
    }

    /** What is added to the stamps of one side, so that its rows keep their age. */
    long jumpMillis(Side side) {
      return merged.stampMillis() - side.counters().stampMillis();
    }
  }

  /** A shard just before a merge. */
  record Side(HashRange range, Counters counters, List<ShardTable> tables) {}
}
