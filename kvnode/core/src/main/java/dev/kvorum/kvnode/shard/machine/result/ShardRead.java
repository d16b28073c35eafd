package dev.kvorum.kvnode.shard.machine.result;

/** The result of one attempt to read at one replica. */
public sealed interface ShardRead {

  record Answered(Outcome.OfRead outcome) implements ShardRead {}

  /** The key belongs to another shard, by the state that this replica has applied. */
  record KeyNotInShard() implements ShardRead {}
}
