package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.shard.machine.result.Outcome;

/** A command needs the date, and this node has reached no majority to check it since its start. */
public final class UncheckedDateException extends RuntimeException {
  private static final long serialVersionUID = 1;

  UncheckedDateException() {
    super("this node has not reached a majority since its start");
  }

  /** Without a majority, the command could not have been committed anyway. */
  public AdminRequestOutcome.NotCommitted outcome() {
    return new AdminRequestOutcome.NotCommitted(new Outcome.NoLeader());
  }
}
