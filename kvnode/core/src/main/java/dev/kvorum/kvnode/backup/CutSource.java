package dev.kvorum.kvnode.backup;

import java.util.List;
import java.util.Optional;

/** A cut with its rows: of a running cluster, or of the disk of a stopped node. */
public interface CutSource extends AutoCloseable {

  Cut cut();

  /** Whether all keyspaces were asked for, and not named ones. */
  boolean isOfAllKeyspaces();

  /** Reads the pages of a shard one after the other, from 0 on; several shards at a time. */
  RowPage page(CutShard shard, int number, int bytesMax);

  /** Whether pages may be large at the moment, because they would delay no client. */
  default boolean mayHurry() {
    return false;
  }

  /** The replicas of a leaderless keyspace on a salvaged disk, after their rows are read. */
  default List<SalvagedReplica> replicas(CutKeyspace keyspace) {
    return List.of();
  }

  /** Of a Raft keyspace on a salvaged disk. */
  default SalvageEvidence evidence(CutKeyspace keyspace) {
    return SalvageEvidence.NONE;
  }

  /** Of a salvaged disk. */
  default SalvagedMap map() {
    return SalvagedMap.NONE;
  }

  /** How far the rows of a keyspace are read, in words; empty if that is unknown. */
  default Optional<String> progress(String keyspace) {
    return Optional.empty();
  }

  @Override
  void close();
}
