package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.MetaCommand;

/** The single next step. */
public sealed interface BalancerStep {

  /** For people. */
  String because();

  /** To be committed in meta. */
  record Commit(MetaCommand.StateChange command, String because) implements BalancerStep {}

  /** To be requested from the shard's leader; it may fail. */
  record TransferLeader(long shard, long toNode, String because) implements BalancerStep {}
}
