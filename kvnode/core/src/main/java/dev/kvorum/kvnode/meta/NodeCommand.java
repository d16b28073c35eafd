package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.nodes.NodeState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Commands that add, change and remove nodes. */
public sealed interface NodeCommand extends MetaCommand.StateChange {

  long node();

  /** Changes the node, if it exists. */
  default ClusterState changed(ClusterState before, UnaryOperator<NodeInfo> change) {
    Optional<NodeInfo> known = before.node(node());
    return known.map(change).map(before::with).orElse(before);
  }

  /**
   * A node has started; an older boot counter than one seen before changes nothing (safety rule 3).
   */
  record NodeBooted(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node,
      long boot,
      String address,
      String zone)
      implements NodeCommand {
    @Override
    public int featureLevel() {
      return FeatureLevel.FIRST;
    }

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return changed(
          before, known -> known.boot() < boot ? known.booted(boot, address, zone) : known);
    }
  }

  /**
   * Adds a node with an empty disk. An id that was removed never comes back; one that is known has
   * started again.
   *
   * @param ordinal or {@link #NEXT_ORDINAL}
   * @param address if another node was there before, this one replaces it: its disk was wiped
   */
  record NodeJoined(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node,
      int ordinal,
      long boot,
      String address,
      String zone)
      implements NodeCommand {

    /** Asks for the ordinal of the node that it replaces, or the lowest one above all others. */
    public static final int NEXT_ORDINAL = -1;

    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      if (before.removedNodes().contains(node)) {
        return before;
      }
      if (before.node(node).isPresent()) {
        return new NodeBooted(node, boot, address, zone).applyUnversioned(before);
      }
      int given = ordinal == NEXT_ORDINAL ? ordinalIn(before) : ordinal;
      ClusterState after =
          before.with(new NodeInfo(node, given, address, boot, zone, NodeState.MEMBER));
      return before.next().nodeNumbers() > 0 ? after.withNodeNumbers() : after;
    }

    private int ordinalIn(ClusterState state) {
      return state.nodes().stream()
          .filter(known -> known.address().equals(address))
          .map(NodeInfo::ordinal)
          .findFirst()
          .orElseGet(() -> nextOrdinal(state));
    }

    private static int nextOrdinal(ClusterState state) {
      return state.nodes().stream().mapToInt(NodeInfo::ordinal).max().orElse(-1) + 1;
    }
  }

  /** A node tells its name, so that messages can use it while the node is away. */
  record NodeNamed(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node,
      String name)
      implements NodeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return changed(before, known -> known.named(name));
    }
  }

  /**
   * Begins to empty a node, unless it is the last that takes replicas: its own would have nowhere
   * to go.
   */
  record NodeDrained(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node)
      implements NodeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      boolean another =
          before.nodes().stream().anyMatch(info -> info.id() != node && info.state().isUsable());
      return another ? changed(before, known -> known.with(known.state().drained())) : before;
    }
  }

  /** Ends the drain of a node. */
  record NodeUndrained(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node)
      implements NodeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return changed(before, known -> known.with(known.state().undrained()));
    }
  }

  /**
   * A node has been silent for too long.
   *
   * @param boot its boot counter when it fell silent: if it has started since, this comes too late
   */
  record NodeDied(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node,
      long boot)
      implements NodeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return changed(
          before, known -> known.boot() == boot ? known.with(known.state().died()) : known);
    }
  }

  /** A dead node answers again. */
  record NodeRevived(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node)
      implements NodeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return changed(
          before,
          known ->
              known.givenUp() || before.removedNodes().contains(node)
                  ? known
                  : known.with(known.state().revived()));
    }
  }

  /**
   * A node whose log is damaged may set its data aside and join as a new one. It counts as dead
   * from now on. The next one waits until its replicas are rebuilt (safety rule D3).
   *
   * @param boot in which it has reported the damage
   */
  record NodeGivenUp(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node,
      long boot)
      implements NodeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      return isAnotherUnderWay(before)
          ? before
          : changed(before, known -> known.boot() == boot ? known.asGivenUp() : known);
    }

    public boolean isAnotherUnderWay(ClusterState state) {
      return state.nodes().stream()
          .anyMatch(other -> other.givenUp() && other.id() != node && !state.isEmpty(other.id()));
    }
  }

  /** A node that is drained or dead, and empty, leaves for good: its id never comes back. */
  record NodeRemoved(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node)
      implements NodeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      boolean removable =
          before.node(node).filter(known -> !known.state().isUsable()).isPresent()
              && before.isEmpty(node);
      return removable ? before.withoutNode(node).withRemoved(node) : before;
    }
  }

  /**
   * A dead node won't come back: it leaves for good, with its last replicas of leaderless shards
   * and all writes that only they had. The others have replaced them.
   */
  record NodeLost(
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long node)
      implements NodeCommand {
    @Override
    public ClusterState applyUnversioned(ClusterState before) {
      if (before.node(node).filter(known -> known.state().isDead()).isEmpty()) {
        return before;
      }
      ClusterState after = before;
      for (ShardDescriptor shard : before.shards()) {
        after = without(shard, after);
      }
      return after.isEmpty(node) ? after.withoutNode(node).withRemoved(node) : before;
    }

    private ClusterState without(ShardDescriptor shard, ClusterState before) {
      return shard
          .placeOn(node)
          .map(place -> new MemberCommand.Release(shard.id(), shard.epoch(), place.replica(), 0))
          .map(release -> release.applyUnversioned(before))
          .orElse(before);
    }
  }
}
