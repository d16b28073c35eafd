package dev.kvorum.kvnode.meta.shards;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/**
 * The step that a shard's epoch asks of its replicas, until it is known to be done. There is one at
 * a time, so membership, split and merge exclude each other (safety rule 15).
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(value = ShardChange.None.class, name = "none"),
  @JsonSubTypes.Type(value = ShardChange.Learn.class, name = "learn"),
  @JsonSubTypes.Type(value = ShardChange.Promote.class, name = "promote"),
  @JsonSubTypes.Type(value = ShardChange.Leave.class, name = "leave"),
  @JsonSubTypes.Type(value = ShardChange.Split.class, name = "split"),
  @JsonSubTypes.Type(value = ShardChange.Freeze.class, name = "freeze"),
  @JsonSubTypes.Type(value = ShardChange.Unfreeze.class, name = "unfreeze"),
  @JsonSubTypes.Type(value = ShardChange.Absorb.class, name = "absorb"),
  @JsonSubTypes.Type(value = ShardChange.Configure.class, name = "configure")
})
public sealed interface ShardChange {

  ShardChange NONE = new None();

  /** No step: the epoch is reached. */
  record None() implements ShardChange {}

  /** A new replica becomes a learner. */
  record Learn(long replica) implements ShardChange {}

  /** A learner becomes a voter. */
  record Promote(long replica) implements ShardChange {}

  /** A replica leaves the group. */
  record Leave(long replica, IntendedRole was) implements ShardChange {}

  /** The shard gives all that is at and above a hash to the planned shard {@code child}. */
  record Split(long at, long child) implements ShardChange {}

  /** The shard stops serving, for a merge. */
  record Freeze(long operation) implements ShardChange {}

  /** The shard serves again, as the merge was aborted. */
  record Unfreeze(long operation) implements ShardChange {}

  /**
   * The shard takes over the range and the data of a frozen one.
   *
   * @param frozenIndex where in its log the donor was frozen: each of its replicas has that entry
   *     before the receiver's replica on its node absorbs it
   */
  record Absorb(long operation, long donor, long frozenIndex) implements ShardChange {}

  /** The shard gets the settings of its {@link ShardDescriptor}. */
  record Configure() implements ShardChange {}
}
