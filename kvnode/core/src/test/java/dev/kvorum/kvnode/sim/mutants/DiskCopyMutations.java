package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;

/** The changes of the {@link Mutant}s that admit copies of disks. */
final class DiskCopyMutations {

  private DiskCopyMutations() {}

  static Mutation ignoresRunningTimes() {
    return Mutation.skips(
        "peer.tcp.LocalNode", "admit", "log.PeerTimes.seen", CodeBuilder::lconst_0);
  }

  static Mutation comparesOnlyTerms() {
    return Mutation.skips(
        "shard.replica.ReplicaDriver", "receive", "shard.replica.RepeatedEntries.check", _ -> {});
  }

  static Mutation admitsAClone() {
    return Mutation.skips(
        "peer.tcp.DiskCopies",
        "refusalOfSecond",
        "peer.tcp.DiskCopies.originalBeside",
        BrokenCalls::nothing);
  }
}
