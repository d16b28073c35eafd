package dev.kvorum.kvnode.sim.mutants;

import java.lang.classfile.CodeBuilder;

/** The changes of the {@link Mutant}s that break the log and its use of the disk. */
final class LogMutations {

  private LogMutations() {}

  static Mutation retriesAFailedForce() {
    return Mutation.redirects("log.Segment", "force", "log.DiskFile.force", "forceAgain");
  }

  static Mutation forgetsTheVote() {
    return Mutation.redirects(
        "shard.replica.ReplicaDriver", "persist", "raft.Effects$Persist.hardState", "withoutVote");
  }

  static Mutation appliesBeforePersisted() {
    return Mutation.skips(
        "raft.RaftCore",
        "nextApply",
        "raft.RaftLog.persisted",
        code -> code.loadConstant(Long.MAX_VALUE));
  }

  static Mutation truncatesAtADamagedMiddle() {
    return Mutation.skips(
        "log.WalRecovery",
        "endOf",
        "log.SyncMarkSearch.highestMark",
        code -> code.loadConstant(0L));
  }

  static Mutation ignoresWhatPersistedNames() {
    return Mutation.skips(
        "raft.RaftLog", "persistedTo", "raft.RaftLog.matches", CodeBuilder::iconst_1);
  }

  static Mutation reclaimsLiveSegments() {
    return Mutation.skips(
        "log.Segments", "reclaim", "log.Segment.liveBytes", code -> code.loadConstant(0L));
  }

  static Mutation[] compactsBeforeDurable() {
    return new Mutation[] {
      Mutation.skips("shard.replica.Compactor", "flush", "engine.Engine.flush", _ -> {}),
      Mutation.skips(
          "shard.replica.Compactor",
          "lambda$flush$0",
          "engine.Engine.durableIndex",
          code -> code.loadConstant(Long.MAX_VALUE))
    };
  }
}
