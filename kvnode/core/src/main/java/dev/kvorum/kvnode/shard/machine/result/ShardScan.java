package dev.kvorum.kvnode.shard.machine.result;

import dev.kvorum.kvnode.meta.shards.HashRange;
import java.util.List;
import java.util.Optional;

/** A page of one shard, or of several on one node. */
public sealed interface ShardScan {

  /** Whether the shard has rows after those of a page. */
  enum Rest {
    MORE,
    NOTHING
  }

  /** The keys of a shard up to some key. */
  sealed interface Page extends ShardScan {

    /** The hashes whose keys the page includes. */
    List<HashRange> covered();

    List<ScanResult.Row> rows();

    /** The last key that it speaks for; empty if it speaks for the whole range. */
    Optional<byte[]> last();
  }

  record Rows(List<HashRange> covered, List<ScanResult.Row> rows, Rest rest) implements Page {

    public Rows(HashRange covered, List<ScanResult.Row> rows, Rest rest) {
      this(List.of(covered), rows, rest);
    }

    @Override
    public Optional<byte[]> last() {
      return rest == Rest.MORE ? Optional.of(rows.getLast().key()) : Optional.empty();
    }
  }

  /**
   * So many keys are deleted that the page ends among them. Only leaderless shards keep deleted
   * keys.
   *
   * @param lastDeleted the last key that was looked at
   */
  record Deleted(HashRange range, byte[] lastDeleted) implements Page {

    @Override
    public List<HashRange> covered() {
      return List.of(range);
    }

    @Override
    public List<ScanResult.Row> rows() {
      return List.of();
    }

    @Override
    public Optional<byte[]> last() {
      return Optional.of(lastDeleted);
    }
  }

  record Refused(Outcome.Refusal why) implements ShardScan {}

  /** The replicas of some of the shards can't answer now, and others may. */
  record Unavailable(List<Long> shards) implements ShardScan {}

  /** The shard has no keys to return: it is frozen, or this replica has no state yet. */
  record KeyNotInShard() implements ShardScan {}
}
