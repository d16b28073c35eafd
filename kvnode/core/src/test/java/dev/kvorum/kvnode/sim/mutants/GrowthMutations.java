package dev.kvorum.kvnode.sim.mutants;

/** The changes of the {@link Mutant}s that let a node grow with its past. */
final class GrowthMutations {

  private GrowthMutations() {}

  static Mutation remembersEachReplica() {
    return Mutation.skips(
        "shard.hosting.LocalReplicas",
        "deleteFiles",
        "shard.hosting.HostedReplicas.forget",
        _ -> {});
  }

  static Mutation keepsFencesOfFormerNodes() {
    return Mutation.skips(
        "node.RaftRequestFeature", "tick", "shard.transaction.FenceCleanup.tick", _ -> {});
  }

  static Mutation replaysTheWholeLog() {
    return Mutation.skips(
        "shard.replica.ReplicaDriver", "tick", "shard.replica.Compactor.limitReplay", _ -> {});
  }
}
