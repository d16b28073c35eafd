package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.meta.standby.Handover;
import java.util.HashSet;
import java.util.List;
import java.util.function.UnaryOperator;

/** Commands by which operators make, change and drop keyspaces; {@link KeyspaceStep}s follow. */
public sealed interface KeyspaceCommand extends MetaCommand.StateChange {
  /** The nodes on which the replicas of a new shard are. */
  record ShardNodes(
      @JsonSerialize(contentUsing = NodeIdJson.Writer.class)
          @JsonDeserialize(contentUsing = NodeIdJson.Reader.class)
          List<Long> nodes) {
    public ShardNodes {
      nodes = List.copyOf(nodes);
    }

    /** Whether all of them are there, and take replicas. */
    boolean areUsableIn(ClusterState state) {
      return !nodes.isEmpty()
          && new HashSet<>(nodes).size() == nodes.size()
          && nodes.stream().allMatch(state::takesReplicas);
    }
  }

  /**
   * Makes a keyspace.
   *
   * @param shards one for each, in the order of their hashes
   */
  record Create(
      String name,
      EngineKind engine,
      List<ShardNodes> shards,
      long defaultTtlMillis,
      long historyMillis,
      long quotaBytes,
      long atMillis,
      @OmittedIfDefault KeyspaceMode mode,
      @OmittedIfDefault HistoryKeeps historyKeeps)
      implements KeyspaceCommand {
    public Create {
      shards = List.copyOf(shards);
    }

    /** Makes one whose shards have leaders. */
    public Create(
        String name,
        EngineKind engine,
        List<ShardNodes> shards,
        long defaultTtlMillis,
        long historyMillis,
        long quotaBytes,
        long atMillis) {
      this(
          name,
          engine,
          shards,
          defaultTtlMillis,
          historyMillis,
          quotaBytes,
          atMillis,
          KeyspaceMode.RAFT,
          HistoryKeeps.KEYS);
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before.isFree(name)
              && fitsInto(before)
              && KeyspaceLimits.create(before, name, shards.size()).isEmpty()
          ? create(before, UnaryOperator.identity())
          : before;
    }

    /** Whether the cluster has the room and the nodes for it, with the reserve for restores. */
    boolean fitsInto(ClusterState state) {
      return Keyspace.isName(name)
          && !shards.isEmpty()
          && shards.size() <= ClusterState.SHARDS_MAX
          && KeyspaceLimits.restore(state, name, shards.size()).isEmpty()
          && shards.stream().map(shard -> shard.nodes().size()).distinct().count() == 1
          && shards.stream().allMatch(shard -> shard.areUsableIn(state));
    }

    /**
     * @param change is applied to the keyspace before its shards are placed
     */
    ClusterState create(ClusterState before, UnaryOperator<Keyspace> change) {
      NextIds next = before.next().afterKeyspace().openingAt(atMillis, before.level());
      Keyspace keyspace =
          change.apply(
              new Keyspace(
                  name,
                  engine,
                  shards.getFirst().nodes().size(),
                  shards.size(),
                  next.keyspaces(),
                  atMillis,
                  new ShardSettings(
                      defaultTtlMillis, false, next.version(), historyMillis, historyKeeps, false),
                  quotaBytes,
                  mode));
      ClusterState after = before.with(keyspace).with(next);
      if (keyspace.isLeaderless()) {
        after = after.withNodeNumbers();
      }
      List<HashRange> ranges = HashRange.even(shards.size());
      for (int i = 0; i < ranges.size(); i++) {
        after = KeyspaceStep.found(after, keyspace, ranges.get(i), shards.get(i).nodes());
      }
      return after;
    }
  }

  /** Without effect on a keyspace that is dropped or being restored. */
  private static ClusterState changeOpen(
      ClusterState before, long keyspace, UnaryOperator<Keyspace> change) {
    return before
        .keyspace(keyspace)
        .filter(found -> found.settings().isOpen())
        .map(found -> before.with(change.apply(found)))
        .orElse(before);
  }

  /** Changes how long keys live that are written without a TTL; 0: for ever. */
  record SetDefaultTtl(long keyspace, long millis) implements KeyspaceCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return changeOpen(
          before, keyspace, found -> found.with(found.settings().withDefaultTtl(millis)));
    }
  }

  /** Changes how long changes are kept for watches; 0: none are. */
  record SetHistory(long keyspace, long millis) implements KeyspaceCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return changeOpen(
          before,
          keyspace,
          found ->
              found.with(found.settings().withHistory(millis, found.settings().historyKeeps())));
    }
  }

  /** Changes what the history has. */
  record SetHistoryKeeps(long keyspace, HistoryKeeps keeps) implements KeyspaceCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return changeOpen(
          before,
          keyspace,
          found ->
              found.with(found.settings().withHistory(found.settings().historyMillis(), keeps)));
    }
  }

  /** Changes the quota of a keyspace; 0: none. */
  record SetQuota(long keyspace, long bytes) implements KeyspaceCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return changeOpen(before, keyspace, found -> found.withQuota(bytes, isStillFull(found)));
    }

    /** After a higher quota the balancer judges anew. */
    private boolean isStillFull(Keyspace found) {
      return found.full() && bytes > 0 && bytes <= found.quotaBytes();
    }
  }

  /** Turns the log of writes on or off. */
  record SetLogWrites(long keyspace, boolean logWrites) implements KeyspaceCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return changeOpen(before, keyspace, found -> found.loggingWrites(logWrites));
    }
  }

  /** Lets the shards of a keyspace refuse writes, or take them again. */
  record SetReadOnly(long keyspace, boolean readOnly) implements KeyspaceCommand {
    @Override
    public int featureLevel() {
      return FeatureLevel.READ_ONLY;
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return KeyspaceValidation.readOnly(before, keyspace, readOnly).isEmpty()
          ? changeOpen(before, keyspace, this::change)
          : before;
    }

    /** To take writes again ends the pause of a switch. Refusing them leaves it as it is. */
    private Keyspace change(Keyspace found) {
      Handover handover = found.handover();
      if (readOnly && handover.isPaused()) {
        return found.with(handover.readOnlyAfterwards());
      }
      return found.withoutHandover().with(found.settings().withReadOnly(readOnly));
    }
  }

  /** Changes how many replicas each shard is to have; the balancer then adds or removes them. */
  record SetReplicationFactor(long keyspace, int replicas) implements KeyspaceCommand {

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return KeyspaceValidation.replicationFactor(before, keyspace, replicas).isEmpty()
          ? changeOpen(before, keyspace, found -> found.withReplicationFactor(replicas))
          : before;
    }
  }

  /**
   * Drops a keyspace: its shards are closed, then its name is free, and after some hours its data
   * is deleted. For one that is dropped already, this changes the hours that are left. One that has
   * never served is removed at once.
   */
  record Drop(long keyspace, long keepHours, long atMillis) implements KeyspaceCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      if (keepHours < 0 || KeyspaceValidation.drop(before, keyspace).isPresent()) {
        return before;
      }
      Keyspace found = before.keyspace(keyspace).orElseThrow();
      return before.hasNeverServed(found.name())
          ? KeyspaceStep.remove(before, found, atMillis)
          : close(before, found, hours(found), atMillis);
    }

    /** Of an hour that has begun, nobody knows how much is left. */
    private long hours(Keyspace found) {
      return found.isDropped() && keepHours > 0 ? keepHours + 1 : keepHours;
    }
  }

  /** Closes a keyspace; once its name is free, its data is kept for some hours. */
  static ClusterState close(ClusterState before, Keyspace keyspace, long keepHours, long atMillis) {
    ClusterState closing =
        before
            .withoutReshard(
                keyspace.name(), "the keyspace is dropped", OperationImpact.NONE, atMillis)
            .with(keyspace.dropping().keptFor(keepHours));
    return LossCommand.replaceFenced(closing, keyspace.name(), atMillis);
  }

  /** Opens a keyspace under its plain name, with versions above all that the name has had. */
  static ClusterState open(ClusterState before, Keyspace keyspace, long atMillis) {
    NextIds next = before.next().openingAt(atMillis, before.level());
    return before
        .with(next)
        .with(before.restores().opened(keyspace.id(), atMillis))
        .withRenamed(keyspace.openedAbove(next.version()), keyspace.plainName());
  }

  /**
   * Gives a dropped keyspace its name back, and opens it. It never gets another one: nodes with an
   * old map would still write to it by its former name (safety rule A2).
   *
   * <p>For a keyspace that is being dropped or replaced, it calls that off: a shard without a
   * majority is never closed, and the others would serve nothing meanwhile.
   */
  record Undrop(long keyspace, long atMillis) implements KeyspaceCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return before
          .keyspace(keyspace)
          .filter(found -> KeyspaceValidation.undrop(before, keyspace).isEmpty())
          .map(found -> open(withoutSuccessor(before, found), found, atMillis))
          .orElse(before);
    }

    private static ClusterState withoutSuccessor(ClusterState before, Keyspace found) {
      String why = "keyspace %s stays, as it was undropped".formatted(found.name());
      return before
          .successor(found.name())
          .map(
              other ->
                  before
                      .with(other.awaitingName(false))
                      .with(before.restores().withGuard(other.id(), guard -> guard.cancelled(why))))
          .orElse(before);
    }
  }
}
