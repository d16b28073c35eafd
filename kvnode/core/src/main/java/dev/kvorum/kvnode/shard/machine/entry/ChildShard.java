package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * A shard that a split makes. It is a copy of meta's plan in the parent's log, so that every
 * replica of the parent makes the same child.
 *
 * <p>As bytes: u64 id, u64 epoch, its range, u32 count and each replica: u64 id, u64 node, u8 1 for
 * a voter.
 *
 * @param epoch that it begins with
 * @param replicas on the nodes of the parent's replicas, voters and learners
 */
public record ChildShard(long id, HashRange range, long epoch, List<Placement> replicas) {

  public ChildShard {
    replicas = List.copyOf(replicas);
  }

  /** The id of the child's replica on a node, if it gets one. */
  public OptionalLong replicaOn(long node) {
    return replicas.stream()
        .filter(place -> place.node() == node)
        .mapToLong(Placement::replica)
        .findFirst();
  }

  /** The first members of the child's group. */
  public Membership members() {
    return Placement.membership(replicas, epoch);
  }

  public void encode(WireBuffer out) {
    out.u64(id).u64(epoch).hashes(range).u32(replicas.size());
    for (Placement place : replicas) {
      out.u64(place.replica()).u64(place.node()).u8(place.standing() == IntendedRole.VOTER ? 1 : 0);
    }
  }

  public static ChildShard decode(ByteBuffer in) {
    long id = in.getLong();
    long epoch = in.getLong();
    HashRange range = WireBuffer.hashes(in);
    List<Placement> replicas = new ArrayList<>();
    for (int count = WireBuffer.count(in); count > 0; count--) {
      replicas.add(
          new Placement(
              in.getLong(),
              in.getLong(),
              WireBuffer.flag(in) ? IntendedRole.VOTER : IntendedRole.LEARNER));
    }
    return new ChildShard(id, range, epoch, replicas);
  }
}
