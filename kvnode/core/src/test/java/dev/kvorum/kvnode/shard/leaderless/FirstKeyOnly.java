package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.shard.machine.register.RegisterValue;

/** Takes the replicas to agree on all keys of a group but the first: for a mutant. */
final class FirstKeyOnly {

  private FirstKeyOnly() {}

  static boolean allHave(ReplicaValues values, int key, RegisterValue value) {
    return key > 0
        || values.answers().keySet().stream().allMatch(node -> values.has(node, key, value));
  }
}
