package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.read.ShardView;

/**
 * A shard in a {@link Cut}.
 *
 * @param node the node that holds this shard's view
 * @param from its first hash
 * @param to the first hash after it
 * @param term of the last entry of its log
 * @param index of that entry
 * @param version the last one that it has given to a write
 * @param stampMillis of its last write, by the shard's clock; 0 if it had none
 * @param wallAheadMillis what was added to its deadlines to get those of its rows; 0 unless its
 *     history keeps renewals
 */
public record CutShard(
    String id,
    String node,
    long from,
    long to,
    long term,
    long index,
    long version,
    long stampMillis,
    long wallAheadMillis) {

  public static CutShard of(ShardView view, long node, LogPosition last) {
    return new CutShard(
        Long.toString(view.state().shard()),
        Long.toUnsignedString(node),
        view.state().range().from(),
        view.state().range().to(),
        last.term(),
        last.index(),
        view.counters().version(),
        view.counters().stampMillis(),
        0);
  }

  /** Of a salvaged disk. */
  public static CutShard of(ShardCopy copy, long node, long stampMillis) {
    return new CutShard(
        Long.toString(copy.shard()),
        Long.toUnsignedString(node),
        copy.range().from(),
        copy.range().to(),
        copy.log().end().term(),
        copy.log().end().index(),
        copy.version(),
        stampMillis,
        0);
  }

  /**
   * Stands for all shards of a leaderless keyspace, which are read together and by no fixed node.
   *
   * @param keyspace its id
   * @param version the highest of its rows, once they are read
   */
  public static CutShard ofLeaderless(String keyspace, long version) {
    return new CutShard(keyspace, "0", 0, HashRange.END, 0, 0, version, 0, 0);
  }

  public HashRange range() {
    return new HashRange(from, to);
  }

  /** The same with a part of its hashes. */
  public CutShard within(HashRange part) {
    return new CutShard(
        id, node, part.from(), part.to(), term, index, version, stampMillis, wallAheadMillis);
  }

  CutShard withWallAhead(long millis) {
    return new CutShard(id, node, from, to, term, index, version, stampMillis, millis);
  }
}
