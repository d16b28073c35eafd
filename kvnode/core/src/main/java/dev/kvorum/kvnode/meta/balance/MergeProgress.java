package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.RangeCommand.Absorb;
import dev.kvorum.kvnode.meta.RangeCommand.Retire;
import dev.kvorum.kvnode.meta.RangeCommand.Unfreeze;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;
import java.util.OptionalLong;

/** Continues running merges. A frozen shard serves nothing, so this waits for no other concern. */
final class MergeProgress {

  private MergeProgress() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext
        .state()
        .merges()
        .map(merge -> next(balancerContext, merge))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<BalancerStep> next(BalancerContext balancerContext, Merge merge) {
    return switch (merge.phase()) {
      case FREEZING -> decide(balancerContext, merge);
      case ADOPTING -> retire(balancerContext, merge);
      case PLANNED,
          COPYING,
          PROMOTING,
          LEAVING,
          UNFREEZING,
          UNFROZEN,
          ABSORBING,
          RETIRED,
          SPLITTING,
          MERGING ->
          Optional.empty();
    };
  }

  private static Optional<BalancerStep> decide(BalancerContext balancerContext, Merge merge) {
    ShardDescriptor donor = shard(balancerContext, merge.donor());
    ShardDescriptor receiver = shard(balancerContext, merge.receiver());
    OptionalLong frozen = frozenBy(balancerContext, donor);
    if (frozen.isPresent()
        && donor.replicas().stream()
            .allMatch(place -> has(balancerContext, donor, place, frozen.getAsLong()))
        && balancerContext.hasCaughtUpMajority(receiver)) {
      return balancerContext.commit(
          new Absorb(merge.id(), frozen.getAsLong(), balancerContext.now()),
          "every replica of shard %d has it up to where it was frozen".formatted(donor.id()));
    }
    long millis = balancerContext.limits().freezeMillis();
    return balancerContext.since(merge.course().enteredAtMillis()) >= millis
        ? balancerContext.commit(
            new Unfreeze(merge.id(), balancerContext.now()),
            "shard %d is frozen for %d ms or more, and not all of its replicas say that they have it"
                .formatted(merge.donor(), millis))
        : Optional.empty();
  }

  /**
   * The index at which this epoch has frozen the donor. An earlier merge may have frozen it before,
   * and was aborted.
   */
  private static OptionalLong frozenBy(BalancerContext balancerContext, ShardDescriptor donor) {
    return balancerContext
        .seenOf(donor)
        .filter(seen -> seen.reached() >= donor.epoch())
        .map(ShardSeen::frozenIndex)
        .orElse(OptionalLong.empty());
  }

  private static boolean has(
      BalancerContext balancerContext, ShardDescriptor shard, Placement place, long index) {
    return balancerContext
        .seenOf(shard, place)
        .filter(replica -> replica.heard() && replica.match() >= index)
        .isPresent();
  }

  /**
   * The donor stays while any replica of the receiver has still to absorb the one on its node. That
   * includes a replica that is away: it may not have applied the absorption yet, and would wait for
   * the donor for ever.
   */
  private static Optional<BalancerStep> retire(BalancerContext balancerContext, Merge merge) {
    ShardDescriptor donor = shard(balancerContext, merge.donor());
    ShardDescriptor receiver = shard(balancerContext, merge.receiver());
    boolean everywhere =
        receiver.replicas().stream()
            .allMatch(place -> hasTakenOver(balancerContext, receiver, place, merge));
    if (!everywhere) {
      balancerContext.addBlocked(
          "its replicas have still to take over data of another shard", receiver);
      return Optional.empty();
    }
    return balancerContext.commit(
        new Retire(merge.id(), balancerContext.now()),
        "shard %d has all data of shard %d".formatted(receiver.id(), donor.id()));
  }

  /**
   * Compares the epoch, not the range: a replica that was restarted may be in an earlier state,
   * which had the same range before a split, and has still to absorb.
   */
  private static boolean hasTakenOver(
      BalancerContext balancerContext, ShardDescriptor receiver, Placement place, Merge merge) {
    return balancerContext
        .ownReport(receiver, place)
        .filter(ownReport -> !ownReport.adopting() && ownReport.epoch() >= merge.absorbEpoch())
        .isPresent();
  }

  private static ShardDescriptor shard(BalancerContext balancerContext, long id) {
    return balancerContext.state().shard(id).orElseThrow();
  }
}
