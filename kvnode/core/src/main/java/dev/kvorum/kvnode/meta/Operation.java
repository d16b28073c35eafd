package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A change that takes several steps, and that the next leader of meta continues. A split is none:
 * it is one step, and the shard's {@link ShardChange} has all of it.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Operation.Move.class, name = "move"),
  @JsonSubTypes.Type(value = Operation.Merge.class, name = "merge"),
  @JsonSubTypes.Type(value = Operation.Reshard.class, name = "reshard")
})
public sealed interface Operation {

  /** No node: where a move that only adds a replica comes from. */
  long NOWHERE = 0;

  long id();

  OperationTimeline course();

  Operation entered(OperationPhase phase, long atMillis);

  /** Whether all of it is done, so that it may end. */
  boolean doneIn(ClusterState state);

  default OperationPhase phase() {
    return course().phase();
  }

  /** The ids of the shards that it works on. */
  default Set<Long> shardsIn(ClusterState state) {
    return switch (this) {
      case Move move -> Set.of(move.shard());
      case Merge merge -> Set.of(merge.receiver(), merge.donor());
      case Reshard reshard ->
          state.shardsOf(reshard.keyspace()).stream()
              .map(ShardDescriptor::id)
              .collect(Collectors.toSet());
    };
  }

  /**
   * Moves a voter of a shard to another node: a new replica learns, then votes, and then the old
   * one goes. A replacement stays on its node, so there the old replica goes first.
   *
   * @param from or {@link #NOWHERE}
   * @param replaces the id of the old replica on {@code to}; 0 unless this is a replacement
   * @param inPlace whether that replica stays, with its log and its vote, and only gets new state
   */
  record Move(
      long id,
      OperationTimeline course,
      long shard,
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long from,
      @JsonSerialize(using = NodeIdJson.Writer.class)
          @JsonDeserialize(using = NodeIdJson.Reader.class)
          long to,
      @OmittedIfDefault long replaces,
      @OmittedIfDefault boolean inPlace)
      implements Operation {
    @Override
    public Move entered(OperationPhase phase, long atMillis) {
      return new Move(id, course.entered(phase, atMillis), shard, from, to, replaces, inPlace);
    }

    public boolean isReplacement() {
      return replaces != 0;
    }

    /** The new replica, once its shard has it. */
    public Optional<Placement> arrivingIn(ShardDescriptor found) {
      return found.placeOn(to).filter(place -> place.replica() != replaces);
    }

    /** Whether the new replica has its vote, or is getting it. */
    public boolean votesIn(ShardDescriptor found) {
      return arrivingIn(found).filter(place -> place.standing() == IntendedRole.VOTER).isPresent();
    }

    /** Whether it can't be aborted any more. */
    public boolean isPastCommit() {
      return isReplacement()
          ? !inPlace && phase() != OperationPhase.PLANNED
          : phase() == OperationPhase.PROMOTING || phase() == OperationPhase.LEAVING;
    }

    @Override
    public boolean doneIn(ClusterState state) {
      return state
          .shard(shard)
          .filter(found -> found.isSettled() && found.memberOn(from).isEmpty() && votesIn(found))
          .isPresent();
    }
  }

  /**
   * A shard takes over the one above it, whose replicas are on the same nodes.
   *
   * @param absorbEpoch the epoch in which the receiver absorbs the donor; 0 until that is decided
   */
  record Merge(long id, OperationTimeline course, long receiver, long donor, long absorbEpoch)
      implements Operation {
    @Override
    public Merge entered(OperationPhase phase, long atMillis) {
      return new Merge(id, course.entered(phase, atMillis), receiver, donor, absorbEpoch);
    }

    Merge absorbingWith(long epoch) {
      return new Merge(id, course, receiver, donor, epoch);
    }

    /** Whether nothing else may be done to a shard: the receiver is free when it has absorbed. */
    public boolean locks(long shard) {
      return shard == donor || shard == receiver && phase() != OperationPhase.ADOPTING && !isOver();
    }

    @Override
    public boolean doneIn(ClusterState state) {
      return isOver();
    }

    private boolean isOver() {
      return phase() == OperationPhase.RETIRED || phase() == OperationPhase.UNFROZEN;
    }
  }

  /** Changes a keyspace to another number of shards, of about the same size. */
  record Reshard(long id, OperationTimeline course, String keyspace, int shards)
      implements Operation {
    @Override
    public Reshard entered(OperationPhase phase, long atMillis) {
      return new Reshard(id, course.entered(phase, atMillis), keyspace, shards);
    }

    @Override
    public boolean doneIn(ClusterState state) {
      List<ShardDescriptor> now = state.shardsOf(keyspace);
      return now.size() == shards
          && now.stream().noneMatch(shard -> shard.change() instanceof ShardChange.Split)
          && state.merges().noneMatch(merge -> state.isIn(keyspace, merge.receiver()))
          && now.stream().map(ShardDescriptor::range).toList().equals(HashRange.even(shards));
    }
  }
}
