package dev.kvorum.kvnode.shard.machine.result;

/** The result of one attempt to read changes at one replica. */
public sealed interface ShardChanges {

  record Answered(ChangesResult result) implements ShardChanges {}

  /** The first hash belongs to another shard, or this one is changing: ask again. */
  record KeyNotInShard() implements ShardChanges {}

  static ShardChanges refused(Outcome.Refusal why) {
    return new Answered(new ChangesResult.Refused(why));
  }
}
