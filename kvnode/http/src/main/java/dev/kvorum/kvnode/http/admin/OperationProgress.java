package dev.kvorum.kvnode.http.admin;

import dev.kvorum.kvnode.control.CopySummary;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.Operation.Reshard;
import dev.kvorum.kvnode.meta.balance.ReshardForecast;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress.Kind;
import java.util.Optional;
import java.util.function.Predicate;

/** Describes the progress of a running operation. */
final class OperationProgress {

  private OperationProgress() {}

  static String of(Operation operation, ClusterState state, Optional<ObservedCluster> observed) {
    return switch (operation) {
      case Reshard reshard -> reshard(reshard, state);
      case Move move -> move(move, state, observed);
      case Merge merge -> merge(merge, state, observed);
    };
  }

  private static String reshard(Reshard reshard, ClusterState state) {
    var forecast = ReshardForecast.of(state, reshard.keyspace(), reshard.shards());
    return "%d shards; splits to go: %d, merges to go: %d"
        .formatted(state.shardsOf(reshard.keyspace()).size(), forecast.splits(), forecast.merges());
  }

  private static String move(Move move, ClusterState state, Optional<ObservedCluster> observed) {
    if (state.shard(move.shard()).flatMap(shard -> shard.place(move.replaces())).isPresent()) {
      return "the old replica has not left yet";
    }
    Optional<Placement> arriving = state.shard(move.shard()).flatMap(move::arrivingIn);
    if (arriving.isEmpty()) {
      return "the new replica is not there yet";
    }
    return copyOf(move, Kind::isOfSnapshot, state, observed)
        .map(copy -> copy.text(state))
        .orElseGet(() -> catchUp(move, arriving.get(), state, observed));
  }

  private static Optional<CopySummary> copyOf(
      Move move, Predicate<Kind> kinds, ClusterState state, Optional<ObservedCluster> observed) {
    return CopySummary.ofShard(
        move.shard(),
        report -> report.node() == move.to() && kinds.test(report.copy().kind()),
        state,
        observed);
  }

  private static String catchUp(
      Move move, Placement arriving, ClusterState state, Optional<ObservedCluster> observed) {
    return observed
        .map(seen -> seen.shards().get(move.shard()))
        .map(shard -> shard.replicas().get(arriving.replica()))
        .map(
            replica -> {
              if (!replica.heard()) {
                return "the new replica does not respond";
              }
              return state.shard(move.shard()).filter(state::isLeaderless).isPresent()
                  ? sweep(replica) + swept(move, state, observed)
                  : "the new replica lacks %d entries".formatted(replica.lag());
            })
        .orElse("the new replica has not been seen");
  }

  private static String sweep(ReplicaSummary arriving) {
    return arriving.adopting()
        ? "the new replica copies the keys"
        : "the replicas compare their keys";
  }

  private static String copied(
      Merge merge, ClusterState state, Optional<ObservedCluster> observed) {
    return CopySummary.ofShard(
            merge.receiver(), report -> report.copy().kind() == Kind.RESHARDING, state, observed)
        .map(copy -> "; the slowest has " + copy.figures())
        .orElse("");
  }

  private static String swept(Move move, ClusterState state, Optional<ObservedCluster> observed) {
    return copyOf(move, Kind.REBUILD::equals, state, observed)
        .map(copy -> ": " + copy.figures())
        .orElse("");
  }

  private static String merge(Merge merge, ClusterState state, Optional<ObservedCluster> observed) {
    long adopting =
        observed
            .map(seen -> seen.shards().get(merge.receiver()))
            .map(
                shard ->
                    shard.replicas().values().stream().filter(ReplicaSummary::adopting).count())
            .orElse(0L);
    int all = state.shard(merge.receiver()).map(ShardDescriptor::replicas).orElseThrow().size();
    return switch (merge.phase()) {
      case FREEZING -> "the donor is being told to stop serving";
      case UNFREEZING, UNFROZEN -> "the donor is being told to serve again";
      case ABSORBING -> "the receiver takes over the range";
      case ADOPTING ->
          "%d of %d replicas have the data%s"
              .formatted(all - adopting, all, copied(merge, state, observed));
      case RETIRED -> "the donor is removed";
      case PLANNED, COPYING, PROMOTING, LEAVING, SPLITTING, MERGING -> "";
    };
  }
}
