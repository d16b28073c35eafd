package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.route.NodeControl.Transfer;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** Chooses the node that gets a shard's leadership when an operator asks for a transfer. Pure. */
public final class TransferChoice {

  /** More entries than a shard queues: a replica that lacks them is not just a moment behind. */
  public static final long LAG_ENTRIES_MAX = 10_000;

  /**
   * A shard's leader, as it and the voters report.
   *
   * @param lagByNode the entries that each voter lacks whose node answers, is not stopping, and is
   *     heard by the leader
   */
  public record Leadership(long leader, Map<Long, Long> lagByNode) {}

  private TransferChoice() {}

  /**
   * @param toNode a voter; empty for the one that lacks least
   */
  static Transfer of(ShardDescriptor shard, Leadership now, Optional<Long> toNode) {
    if (toNode.isPresent()) {
      long node = toNode.get();
      return objection(shard, now, node)
          .filter(_ -> node != now.leader())
          .<Transfer>map(
              why -> new Transfer.Refused("that node can't lead shard " + shard.id() + ": " + why))
          .orElse(new Transfer.Begun(node));
    }
    if (shard.voters().size() == 1) {
      return new Transfer.Refused("shard " + shard.id() + " has one voter only");
    }
    return shard.votingNodes().stream()
        .filter(node -> node != now.leader() && objection(shard, now, node).isEmpty())
        .min(Comparator.comparing(node -> now.lagByNode().getOrDefault(node, 0L)))
        .<Transfer>map(Transfer.Begun::new)
        .orElse(
            new Transfer.Refused(
                "no other voter of shard "
                    + shard.id()
                    + " can lead: each is silent, stopping, behind or a suspect"));
  }

  private static Optional<String> objection(ShardDescriptor shard, Leadership now, long node) {
    Long lag = now.lagByNode().get(node);
    if (lag == null) {
      return Optional.of("it is silent or stopping");
    }
    if (shard.isSuspect(node) && !shard.hasOnlySuspects()) {
      return Optional.of("its replica differs from the others");
    }
    return lag > LAG_ENTRIES_MAX
        ? Optional.of("its replica lacks " + lag + " entries")
        : Optional.empty();
  }
}
