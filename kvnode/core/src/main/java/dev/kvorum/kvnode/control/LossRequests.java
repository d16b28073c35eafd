package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.ClusterControl.AdminRequest;
import dev.kvorum.kvnode.meta.ChooseSurvivors;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.LossCommand;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The requests by which an administrator gives up lost shards. */
public final class LossRequests {
  private final ClusterControl control;

  LossRequests(ClusterControl control) {
    this.control = control;
  }

  /** Empty without the coordinator, which alone knows which nodes answer. */
  public Optional<ShardLoss.Evidence> evidence(ClusterState state) {
    return control.clusterView().map(view -> view.evidenceOfLoss(state, control.health()::of));
  }

  /** See {@link ShardLoss#refusalToFence}. A repeat changes nothing. */
  public AdminRequestOutcome fence(ShardLoss loss, List<Long> seen, List<Long> givenUp) {
    return control.submit(
        new AdminRequest(
            state -> loss.refusalToFence(state, seen, givenUp),
            _ -> loss.fence(control.checkedMillis()),
            (_, now) -> doneIf(now, seen, ShardPhase::isFenced).filter(_ -> loss.isFencedIn(now))));
  }

  /** Records from which survivors the fenced shards, which must be these, are to be filled. */
  public AdminRequestOutcome choose(Keyspace keyspace, List<Long> shards, ChooseSurvivors choice) {
    return control.submit(
        new AdminRequest(
            state -> otherThanFenced(state, keyspace, shards),
            _ -> choice,
            (_, now) ->
                Optional.<AdminRequestOutcome>of(new AdminRequestOutcome.Done(now))
                    .filter(_ -> choice.isRecordedIn(now))));
  }

  /**
   * Lets new shards replace the fenced ones, which must be these.
   *
   * @param sources the replicas that must have been chosen; none for empty shards
   */
  public AdminRequestOutcome replace(Keyspace keyspace, List<Long> shards, List<Long> sources) {
    return control.submit(
        new AdminRequest(
            state ->
                otherThanFenced(state, keyspace, shards)
                    .or(() -> otherThanChosen(state, keyspace, sources)),
            _ -> new LossCommand.Replace(keyspace.id(), shards, sources, control.checkedMillis()),
            (_, now) -> doneIf(now, shards, ShardPhase.REPLACING::equals)));
  }

  private static Optional<RequestRefusal> otherThanFenced(
      ClusterState state, Keyspace keyspace, List<Long> shards) {
    List<Long> fenced =
        state.fencedShardsOf(keyspace.name()).stream().map(ShardDescriptor::id).toList();
    boolean fits =
        shards.containsAll(fenced)
            && shards.stream()
                .allMatch(
                    id ->
                        fenced.contains(id)
                            || id < state.next().shard() && state.shard(id).isEmpty());
    return fits
        ? Optional.empty()
        : RequestRefusal.refuseAsConflict(
            "the fenced shards are %s, and not %s".formatted(fenced, shards));
  }

  private static Optional<RequestRefusal> otherThanChosen(
      ClusterState state, Keyspace keyspace, List<Long> sources) {
    return LossCommand.Replace.hasSources(state, keyspace.name(), sources)
        ? Optional.empty()
        : RequestRefusal.refuseAsConflict(
            "other survivors were chosen meanwhile: run the whole recovery again");
  }

  /** A shard that is gone has been replaced already. */
  private static Optional<AdminRequestOutcome> doneIf(
      ClusterState state, List<Long> shards, Predicate<ShardPhase> isReached) {
    return shards.stream()
            .flatMap(id -> state.shard(id).stream())
            .map(ShardDescriptor::phase)
            .allMatch(isReached)
        ? Optional.of(new AdminRequestOutcome.Done(state))
        : Optional.empty();
  }
}
