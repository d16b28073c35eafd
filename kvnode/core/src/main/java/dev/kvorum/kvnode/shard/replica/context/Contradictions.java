package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.raft.Contradiction;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The proofs that a disk has gone back, and the replicas of this node that must stop because of
 * them (safety rule 3b). A stopped replica takes no message, so it neither votes nor leads, and it
 * serves no read. Thread-safe.
 */
public final class Contradictions {

  private final Map<Long, String> forks = new ConcurrentSkipListMap<>();
  private volatile Set<Long> forksElsewhere = Set.of();
  private volatile Optional<String> lostWrites = Optional.empty();

  public void found(long shard, Contradiction contradiction) {
    String because = String.valueOf(contradiction.getMessage());
    switch (contradiction.kind()) {
      case LOST_ENTRIES -> lostWrites(shard, because);
      case FORK -> forked(shard, because);
    }
  }

  /** This node's replica of a shard lacks what it has acknowledged. That stops all its replicas. */
  public void lostWrites(long shard, String because) {
    lostWrites = Optional.of("its replica of shard %d has gone back: %s".formatted(shard, because));
  }

  /** The proof that this node's disk is an old copy, if there is one. */
  public Optional<String> lostWrites() {
    return lostWrites;
  }

  /** This node's replica of a shard contradicts a leader of that shard. */
  public void forked(long shard, String because) {
    forks.putIfAbsent(shard, because);
  }

  /** The replica that contradicted its leader has left this node. */
  public void endFork(long shard) {
    forks.remove(shard);
  }

  /** A live view of the shards whose replica here contradicts a leader, each with the reason. */
  public Map<Long, String> forks() {
    return forks;
  }

  /** Sets the shards for which other nodes report a fork now. */
  public void setForksElsewhere(Set<Long> shards) {
    forksElsewhere = Set.copyOf(shards);
  }

  public boolean stops(long shard) {
    return lostWrites.isPresent()
        || !forks.isEmpty() && forks.containsKey(shard)
        || !forksElsewhere.isEmpty() && forksElsewhere.contains(shard);
  }
}
