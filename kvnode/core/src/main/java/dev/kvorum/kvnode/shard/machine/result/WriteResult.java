package dev.kvorum.kvnode.shard.machine.result;

import java.util.OptionalLong;

/** The result of one attempt to write at one replica. */
public sealed interface WriteResult {

  record Ended(Outcome.OfWrite outcome) implements WriteResult {}

  /**
   * The write was not applied here and never will be. Only after this end and {@link KeyNotInShard}
   * may the write be tried elsewhere without further checks.
   *
   * @param leaderNode the leader's node, if known
   */
  record NotLeader(OptionalLong leaderNode) implements WriteResult {}

  /**
   * The command was committed but not applied: its key belonged to another shard by then (safety
   * rule 19).
   */
  record KeyNotInShard() implements WriteResult {}
}
