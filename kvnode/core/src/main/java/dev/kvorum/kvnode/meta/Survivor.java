package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.kvorum.kvnode.meta.json.NodeIdJson;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A replica of a fenced shard that its node still has. It takes no part in its group any more.
 *
 * @param keyspace its id, as its name may change
 * @param shard that it belonged to, which the map may no longer have
 * @param range of that shard when it was fenced; the replica's own log may end with another one
 * @param suspect whether the last comparison has found it to differ
 */
public record Survivor(
    long keyspace,
    long shard,
    HashRange range,
    long replica,
    @JsonSerialize(using = NodeIdJson.Writer.class)
        @JsonDeserialize(using = NodeIdJson.Reader.class)
        long node,
    boolean suspect) {

  /**
   * The replicas that outlast the fencing of some shards. They include those of a child that is
   * being split off, of a successor that is being filled, and of a donor whose keys are being taken
   * over: each may have the only copy of its keys.
   *
   * @param givenUp the nodes whose replicas are gone
   */
  public static List<Survivor> leftBy(
      ClusterState state, Keyspace keyspace, List<Long> shards, List<Long> givenUp) {
    return shards.stream()
        .flatMap(id -> state.shard(id).stream())
        .flatMap(shard -> withRelatives(state, shard))
        .flatMap(
            shard ->
                shard.replicas().stream()
                    .filter(place -> !givenUp.contains(place.node()))
                    .map(place -> of(keyspace, shard, place)))
        .toList();
  }

  private static Stream<ShardDescriptor> withRelatives(ClusterState state, ShardDescriptor shard) {
    Optional<ShardDescriptor> donor =
        state
            .mergeOf(shard.id())
            .filter(merge -> merge.phase() == OperationPhase.ADOPTING)
            .flatMap(merge -> state.shard(merge.donor()));
    return Stream.concat(Stream.of(shard), state.unopenedHeirOf(shard).or(() -> donor).stream());
  }

  private static Survivor of(Keyspace keyspace, ShardDescriptor shard, Placement place) {
    return new Survivor(
        keyspace.id(),
        shard.id(),
        shard.range(),
        place.replica(),
        place.node(),
        shard.isSuspect(place.node()));
  }

  Placement place() {
    return new Placement(replica, node, IntendedRole.LEAVING);
  }

  /** Stands for its shard where its node opens it. */
  public ShardDescriptor descriptor(ClusterState state) {
    String name = state.keyspace(keyspace).orElseThrow().name();
    return ShardDescriptor.first(shard, name, range, List.of(), ShardPhase.LOST);
  }
}
