package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.meta.FinishedOperation.End;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The steps by which the balancer carries out what {@link KeyspaceCommand}s have asked for. */
public sealed interface KeyspaceStep extends MetaCommand.StateChange {
  /** Asks shards to take over their keyspace's settings, as far as they are free for a step. */
  record Configure(long keyspace, List<Long> shards) implements KeyspaceStep {
    public Configure {
      shards = List.copyOf(shards);
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before.keyspace(keyspace).map(found -> configure(before, found)).orElse(before);
    }

    /** Whether all shards of a keyspace have its settings. */
    public static boolean isDoneIn(ClusterState state, Keyspace keyspace) {
      return state.shardsOf(keyspace.name()).stream()
          .allMatch(
              shard ->
                  shard.settings().equals(keyspace.settings())
                      && !(shard.change() instanceof ShardChange.Configure));
    }

    private ClusterState configure(ClusterState before, Keyspace found) {
      ClusterState after = before;
      for (long id : shards) {
        Optional<ShardDescriptor> shard =
            before
                .shard(id)
                .filter(each -> each.keyspace().equals(found.name()))
                .filter(each -> !each.settings().equals(found.settings()))
                .flatMap(each -> before.readyForStep(id, each.epoch()));
        if (shard.isPresent()) {
          after =
              after.with(
                  shard.get().withNextStep(new ShardChange.Configure()).with(found.settings()));
        }
      }
      return after;
    }
  }

  /**
   * Replaces a shard that is being founded by another one on other nodes, as one of its own has
   * died. Nobody has written to it.
   */
  record FoundAgain(
      long shard,
      @JsonSerialize(contentUsing = NodeIdJson.Writer.class)
          @JsonDeserialize(contentUsing = NodeIdJson.Reader.class)
          List<Long> nodes)
      implements KeyspaceStep {
    public FoundAgain {
      nodes = List.copyOf(nodes);
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      Optional<ShardDescriptor> found =
          before.shard(shard).filter(each -> isPossible(before, each));
      return found.isPresent() && new KeyspaceCommand.ShardNodes(nodes).areUsableIn(before)
          ? found(
              before.withoutShard(shard),
              before.keyspace(found.get().keyspace()).orElseThrow(),
              found.get().range(),
              nodes)
          : before;
    }

    /** A successor whose survivor is dead may have the only copy of its keys. */
    public static boolean isPossible(ClusterState state, ShardDescriptor shard) {
      return shard.phase() == ShardPhase.FOUNDING
          && state.sourceOfSuccessor(shard).stream()
              .noneMatch(source -> state.isDead(state.recoveries().survivorOf(source).node()));
    }
  }

  /** Lets another keyspace have the name of a dropped one, all of whose shards are closed. */
  record FreeName(long keyspace) implements KeyspaceStep {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(found -> isDue(before, found))
          .map(found -> free(before, found))
          .orElse(before);
    }

    /** A retired keyspace keeps its name until another keyspace takes it. */
    public static boolean isDue(ClusterState state, Keyspace keyspace) {
      return isPossible(state, keyspace)
          && state.successor(keyspace.name()).isEmpty()
          && !keyspace.isRetired();
    }

    private static ClusterState free(ClusterState before, Keyspace found) {
      Keyspace dropped = found.wanting(before.shardsOf(found.name()).size());
      return before.withRenamed(dropped, found.nameWhenDropped());
    }

    /**
     * Otherwise a node with an old map still writes to the old shards, and the writes that it has
     * acknowledged are lost (safety rule A2).
     */
    public static boolean isPossible(ClusterState state, Keyspace keyspace) {
      return keyspace.settings().closed()
          && !keyspace.isDropped()
          && state
              .allShardsOf(keyspace.name())
              .filter(shard -> shard.phase() != ShardPhase.ABSORBED)
              .allMatch(shard -> isClosed(shard, keyspace));
    }

    private static boolean isClosed(ShardDescriptor shard, Keyspace keyspace) {
      return shard.phase() == ShardPhase.ACTIVE
          && shard.isSettled()
          && shard.settings().equals(keyspace.settings());
    }
  }

  /**
   * Gives a name to the keyspace that awaits it, and opens that one. The keyspace that had the name
   * counts as dropped. All of its shards are closed before (safety rule B10).
   */
  record TakeName(long keyspace, long atMillis) implements KeyspaceStep {

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(found -> isPossible(before, found))
          .map(found -> withLogOfHolder(before, found))
          .map(found -> KeyspaceCommand.open(withFreeName(before, found), found, atMillis))
          .orElse(before);
    }

    public static boolean isPossible(ClusterState state, Keyspace keyspace) {
      return keyspace.awaitsName()
          && RestoreGuardCommand.holderToCheck(state, keyspace.id()).isEmpty()
          && state.keyspace(keyspace.plainName()).stream()
              .allMatch(holder -> FreeName.isPossible(state, holder));
    }

    /** A restore must not end a log of writes unnoticed. */
    private static Keyspace withLogOfHolder(ClusterState before, Keyspace successor) {
      return before.keyspace(successor.plainName()).filter(Keyspace::logWrites).isPresent()
          ? successor.loggingWrites(true)
          : successor;
    }

    private static ClusterState withFreeName(ClusterState before, Keyspace successor) {
      return before
          .keyspace(successor.plainName())
          .map(holder -> FreeName.free(before, holder))
          .orElse(before);
    }
  }

  /**
   * A dropped keyspace was kept for another hour.
   *
   * @param hoursLeft before
   */
  record Age(long keyspace, long hoursLeft) implements KeyspaceStep {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(found -> found.isDropped() && hoursLeft > 0 && found.hoursLeft() == hoursLeft)
          .map(found -> before.with(found.keptFor(hoursLeft - 1)))
          .orElse(before);
    }
  }

  /** Deletes a dropped keyspace that was kept for long enough (safety rule A4). */
  record Purge(long keyspace, long atMillis) implements KeyspaceStep {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(found -> found.isDropped() && found.hoursLeft() == 0 && !found.awaitsName())
          .map(found -> remove(before, found, atMillis))
          .orElse(before);
    }
  }

  /** A keyspace has passed its quota, or has room again. */
  record MarkFull(long keyspace, boolean full) implements KeyspaceStep {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(found -> found.quotaBytes() > 0)
          .map(found -> before.with(found.withQuota(found.quotaBytes(), full)))
          .orElse(before);
    }
  }

  /** Adds a shard whose replicas begin its group. */
  static ClusterState found(
      ClusterState before, Keyspace keyspace, HashRange range, List<Long> nodes) {
    List<Placement> places = new ArrayList<>();
    for (long node : nodes) {
      places.add(new Placement(before.next().replica() + places.size(), node, IntendedRole.VOTER));
    }
    return before
        .with(
            ShardDescriptor.first(
                    before.next().shard(), keyspace.name(), range, places, ShardPhase.FOUNDING)
                .withNextStep(new ShardChange.Configure())
                .with(keyspace.settings()))
        .with(before.next().afterReplicas(places.size()).afterShard());
  }

  /** Removes a keyspace with its shards, and ends the operations that concern them. */
  static ClusterState remove(ClusterState before, Keyspace keyspace, long atMillis) {
    ClusterState after =
        before
            .withoutKeyspace(keyspace.id())
            .with(before.restores().removed(keyspace.id(), atMillis));
    for (Operation operation : before.operations()) {
      if (concerns(before, operation, keyspace.name())) {
        after =
            after.withFinished(
                new FinishedOperation(
                    operation,
                    End.ABORTED,
                    "the keyspace is deleted",
                    OperationImpact.NONE,
                    atMillis));
      }
    }
    for (ShardDescriptor shard : before.allShardsOf(keyspace.name()).toList()) {
      after = after.withoutShard(shard.id());
    }
    return after;
  }

  private static boolean concerns(ClusterState state, Operation operation, String keyspace) {
    return switch (operation) {
      case Operation.Move move -> state.isIn(keyspace, move.shard());
      case Operation.Merge merge -> state.isIn(keyspace, merge.receiver());
      case Operation.Reshard reshard -> reshard.keyspace().equals(keyspace);
    };
  }
}
