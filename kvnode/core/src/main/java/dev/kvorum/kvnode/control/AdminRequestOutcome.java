package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;

/** The outcome of an operator's request. */
public sealed interface AdminRequestOutcome {

  /** The cluster is as requested, whether it was so before or has changed now. */
  record Done(ClusterState state) implements AdminRequestOutcome {}

  /** The cluster has something new, which can be used now. */
  record Created(ClusterState state) implements AdminRequestOutcome {}

  /** It is committed, and goes on by itself. */
  record Accepted(ClusterState state) implements AdminRequestOutcome {}

  /** An operation has begun, which takes its time. */
  record Begun(long operation) implements AdminRequestOutcome {}

  /** The node may be stopped. No other node may until then, unless this one is back before. */
  record Permitted(long untilMillis) implements AdminRequestOutcome {}

  /**
   * The node may not be stopped now.
   *
   * @param reasons for people, one a shard
   */
  record Unsafe(List<String> reasons) implements AdminRequestOutcome {}

  record Refused(RequestRefusal why) implements AdminRequestOutcome {}

  /** It is committed, but this node has not seen the effect in time. */
  record NotSeen() implements AdminRequestOutcome {}

  /**
   * Meta has not committed it, or it is unknown whether it has.
   *
   * @param how never a success
   */
  record NotCommitted(Outcome.OfWrite how) implements AdminRequestOutcome {}
}
