package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import java.util.Optional;

/**
 * How the replicas on one node depend on each other after a split or a merge. A shard's log decides
 * what the shard owns; this interface does the node's part of it. Called on the thread of the
 * replica that asks, and the other one may be on another thread.
 */
public interface ShardLineage {

  /**
   * Whether a split may be applied here now. If not, the shard applies nothing and asks again
   * later, so the proposer should avoid this case. A state with {@link ShardState#CHILDREN_MAX}
   * children forgets the oldest one with the next split: that child must no longer depend on its
   * parent here. Otherwise it could not be made again after a crash.
   */
  boolean canSplit(ShardState parent);

  /**
   * Whether a merge may be applied here now. Not while the target's engine still takes over other
   * keys, nor while it holds keys of the range that an earlier split left there. Otherwise keys
   * reappear that were deleted since.
   */
  boolean canAbsorb(Engine target, HashRange range);

  /**
   * The state machine of another shard's replica on this node, if there is one. A donor has to stay
   * as long as a replica here may apply the merge, again after a crash if need be.
   */
  Optional<KeyValueMachine> machine(long shard);

  /**
   * Notes that another shard's log is committed up to its freeze: a merge is only decided when all
   * replicas of the donor have that entry. Otherwise a donor that restarted behind the freeze waits
   * for a leader; if its other replicas are gone for good, there is none, and the merge never ends.
   */
  void noteFreezeCommitted(long shard, long frozenIndex);

  /**
   * Marks a donor as needed by a replica here that may merge it now. The caller goes on with {@link
   * #recordClaim} or {@link #endClaim}.
   *
   * @param index of the merge in the target's log
   */
  void claim(Engine target, ShardCommand.Absorb absorb, long index);

  /**
   * Has the claim written to the disk, and returns whether it is durable. Only then may the merge
   * be applied. The claim lasts until the target has the donor's keys durably in its own files.
   */
  boolean recordClaim(Engine target, ShardCommand.Absorb absorb, long index);

  /** Takes back a claim that was not recorded. */
  void endClaim(Engine target);

  /**
   * Applies a batch to the target's engine. From then on the engine also returns the donor's
   * values, read from the donor's engine ({@link RowKind#isCopiedInBackground} selects them).
   * Everything else that is taken over is in the batch.
   *
   * @param shiftMillis for the {@link ShiftedEngine} through which the donor is read
   */
  void absorb(ShardCommand.Absorb absorb, long shiftMillis, Engine target, Batch batch);

  /**
   * Applies a batch to the parent's engine. The engine still holds the child's keys ({@link
   * RowKind#belongsTo} tells them apart), which are removed when the child no longer needs them.
   */
  void split(Engine parent, Batch batch);

  /**
   * The parent has split: makes the child here, unless it exists or ever did. Called again when the
   * split is applied again after a crash. A split in the parent's state at a start, whose child has
   * nothing on disk yet, is treated the same.
   */
  void makeChild(ChildOrigin childOrigin, Engine parent);

  /**
   * Whether another replica here still reads from this engine keys that it took over. Then the
   * engine's content is not replaced, and no snapshot stands in for it, as a snapshot has only the
   * keys that the shard owns.
   */
  boolean isNeeded(Engine engine);

  /**
   * Whether this engine has applied a split, and the disk doesn't record yet that the child needs
   * it.
   */
  boolean hasPendingChild(Engine parent);

  /** A durable snapshot has the engine's content as of an applied index. */
  void settled(Engine engine, long index);
}
