package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.meta.LossCommand;
import dev.kvorum.kvnode.meta.RestoreLeaseCommand;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.standby.Handover;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Brings keyspaces to the state that operators have asked for: founds their shards, gives them
 * their settings, frees the names of dropped ones and deletes them in time, and watches quotas.
 */
final class KeyspaceProgress {
  private static final List<BiFunction<BalancerContext, Keyspace, Optional<BalancerStep>>>
      CONCERNS =
          List.of(
              KeyspaceProgress::resume,
              KeyspaceProgress::configure,
              KeyspaceProgress::foundAgain,
              KeyspaceProgress::foundSuccessor,
              KeyspaceProgress::freeName,
              FillProgress::next,
              KeyspaceProgress::takeName,
              KeyspaceProgress::expire,
              KeyspaceProgress::abandon,
              KeyspaceProgress::checkQuota);

  private KeyspaceProgress() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext.state().keyspaces().stream()
        .flatMap(
            keyspace ->
                CONCERNS.stream()
                    .flatMap(concern -> concern.apply(balancerContext, keyspace).stream()))
        .findFirst();
  }

  /** The copier that has paused the keyspace may be dead (safety rule F8). */
  private static Optional<BalancerStep> resume(BalancerContext balancerContext, Keyspace keyspace) {
    Handover handover = keyspace.handover();
    return handover.isPaused() && Handover.isOver(handover.sinceMillis(), balancerContext.now())
        ? balancerContext.commit(
            new CopierCommand.Resume(keyspace.id(), handover.pause()),
            "the switch of keyspace %s has taken too long".formatted(keyspace.name()))
        : Optional.empty();
  }

  private static Optional<BalancerStep> configure(
      BalancerContext balancerContext, Keyspace keyspace) {
    List<Long> shards =
        balancerContext
            .state()
            .allShardsOf(keyspace.name())
            .filter(shard -> !shard.settings().equals(keyspace.settings()))
            .filter(balancerContext::isFree)
            .filter(balancerContext::hasCaughtUpMajority)
            .map(ShardDescriptor::id)
            .toList();
    return shards.isEmpty()
        ? Optional.empty()
        : balancerContext.commit(
            new KeyspaceStep.Configure(keyspace.id(), shards),
            "keyspace %s has other settings".formatted(keyspace.name()));
  }

  private static Optional<BalancerStep> foundAgain(
      BalancerContext balancerContext, Keyspace keyspace) {
    return balancerContext
        .state()
        .allShardsOf(keyspace.name())
        .filter(shard -> KeyspaceStep.FoundAgain.isPossible(balancerContext.state(), shard))
        .filter(shard -> shard.nodes().stream().anyMatch(balancerContext::isDead))
        .findFirst()
        .flatMap(
            shard ->
                place(balancerContext, keyspace, shard)
                    .flatMap(
                        nodes ->
                            balancerContext.commit(
                                new KeyspaceStep.FoundAgain(shard.id(), nodes),
                                "a node has died before shard %d was founded"
                                    .formatted(shard.id()))));
  }

  private static Optional<BalancerStep> foundSuccessor(
      BalancerContext balancerContext, Keyspace keyspace) {
    ClusterState state = balancerContext.state();
    return state
        .allShardsOf(keyspace.name())
        .filter(shard -> LossCommand.Found.isDue(state, shard))
        .findFirst()
        .flatMap(
            shard ->
                place(balancerContext, keyspace, shard)
                    .flatMap(
                        nodes ->
                            balancerContext.commit(
                                new LossCommand.Found(
                                    shard.id(), new KeyspaceCommand.ShardNodes(nodes)),
                                "shard %d is lost".formatted(shard.id()))));
  }

  /** A shard that is only to be closed doesn't wait for more nodes. */
  private static Optional<List<Long>> place(
      BalancerContext balancerContext, Keyspace keyspace, ShardDescriptor shard) {
    var placement =
        new InitialPlacement(balancerContext.state(), balancerContext::takesReplica)
            .within(balancerContext.room(), keyspace.engine());
    Optional<List<List<Long>>> nodes =
        placement
            .choose(1, keyspace.replicationFactor())
            .or(() -> placement.choose(1, 1).filter(_ -> keyspace.settings().closed()));
    if (nodes.isEmpty()) {
      balancerContext.addBlocked(
          "a new %s needs %d nodes that take replicas and have room for them"
              .formatted(
                  balancerContext.state().isFounding(keyspace.name()) ? "keyspace" : "shard",
                  keyspace.replicationFactor()),
          shard);
    }
    return nodes.map(List::getFirst);
  }

  private static Optional<BalancerStep> freeName(
      BalancerContext balancerContext, Keyspace keyspace) {
    return KeyspaceStep.FreeName.isDue(balancerContext.state(), keyspace)
        ? balancerContext.commit(
            new KeyspaceStep.FreeName(keyspace.id()),
            "all shards of keyspace %s are closed".formatted(keyspace.name()))
        : Optional.empty();
  }

  private static Optional<BalancerStep> takeName(
      BalancerContext balancerContext, Keyspace keyspace) {
    return KeyspaceStep.TakeName.isPossible(balancerContext.state(), keyspace)
        ? balancerContext.commit(
            new KeyspaceStep.TakeName(keyspace.id(), balancerContext.now()),
            "no shard serves the name %s any more".formatted(keyspace.plainName()))
        : Optional.empty();
  }

  private static Optional<BalancerStep> expire(BalancerContext balancerContext, Keyspace keyspace) {
    if (!keyspace.isDropped() || keyspace.awaitsName()) {
      return Optional.empty();
    }
    if (keyspace.hoursLeft() == 0) {
      return balancerContext.commit(
          new KeyspaceStep.Purge(keyspace.id(), balancerContext.now()),
          "keyspace %s was kept for long enough".formatted(keyspace.name()));
    }
    return balancerContext.seen().hourOver().contains(keyspace.id())
        ? balancerContext.commit(
            new KeyspaceStep.Age(keyspace.id(), keyspace.hoursLeft()),
            "keyspace %s was kept for another hour".formatted(keyspace.name()))
        : Optional.empty();
  }

  /** A standby stays, so that its status shows that the copier is gone. */
  private static Optional<BalancerStep> abandon(
      BalancerContext balancerContext, Keyspace keyspace) {
    return keyspace.isAbandonedAt(balancerContext.now()) && !keyspace.standby().isWaiting()
        ? balancerContext.commit(
            new RestoreLeaseCommand.Abandon(keyspace.id(), balancerContext.now()),
            "the copy into keyspace %s has ended unfinished".formatted(keyspace.name()))
        : Optional.empty();
  }

  /** A full keyspace stays so while the size of a shard is unknown, as during an election. */
  private static Optional<BalancerStep> checkQuota(
      BalancerContext balancerContext, Keyspace keyspace) {
    if (!keyspace.hasQuotaInEffect()) {
      return Optional.empty();
    }
    KeyspaceSize size =
        KeyspaceSize.of(
            balancerContext.state(),
            keyspace,
            (shard, place) ->
                balancerContext
                    .ownReport(shard, place)
                    .map(own -> new KeyspaceSize.Report(own.bytes(), own.adopting())));
    boolean full = size.bytes() > keyspace.quotaBytes();
    return full != keyspace.full() && (full || size.isComplete())
        ? balancerContext.commit(
            new KeyspaceStep.MarkFull(keyspace.id(), full),
            "keyspace %s has %d bytes of %d"
                .formatted(keyspace.name(), size.bytes(), keyspace.quotaBytes()))
        : Optional.empty();
  }
}
