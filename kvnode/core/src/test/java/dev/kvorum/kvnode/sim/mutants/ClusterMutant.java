package dev.kvorum.kvnode.sim.mutants;

import static dev.kvorum.kvnode.sim.Scenario.Kind.AGED;
import static dev.kvorum.kvnode.sim.Scenario.Kind.BACKED_UP;
import static dev.kvorum.kvnode.sim.Scenario.Kind.COMPARED;
import static dev.kvorum.kvnode.sim.Scenario.Kind.COUNTED;
import static dev.kvorum.kvnode.sim.Scenario.Kind.DECEIVED;
import static dev.kvorum.kvnode.sim.Scenario.Kind.INTERRUPTED;
import static dev.kvorum.kvnode.sim.Scenario.Kind.LEADERLESS;
import static dev.kvorum.kvnode.sim.Scenario.Kind.RECORDED;
import static dev.kvorum.kvnode.sim.Scenario.Kind.RECOVERED;
import static dev.kvorum.kvnode.sim.Scenario.Kind.RESHAPED;
import static dev.kvorum.kvnode.sim.Scenario.Kind.SHARED;
import static dev.kvorum.kvnode.sim.Scenario.Kind.STEADY;
import static dev.kvorum.kvnode.sim.Scenario.Kind.TRANSACTED;

import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimFaults;
import java.util.List;

/** The mutants of the code of one cluster. */
enum ClusterMutant implements Mutant {
  /** The log is written and never forced (safety rule 8). */
  SKIPS_THE_FORCE(Mutation.skips("log.Segment", "force", "log.DiskFile.force", _ -> {})),

  /** A failed force is repeated, which succeeds without the lost data (safety rule 8). */
  RETRIES_A_FAILED_FORCE(LogMutations.retriesAFailedForce()),

  /** Only the term of a vote reaches the disk. */
  FORGETS_THE_VOTE(LogMutations.forgetsTheVote()),

  /** A replica votes right after a message from its leader (safety rule 4). */
  VOTES_INSIDE_THE_LEASE(Mutation.returns("raft.ReplicaState", "leaderMayHoldLease", false)),

  /** A lease begins when the answers arrive, not when the round was sent (safety rule 5). */
  COUNTS_THE_LEASE_FROM_REPLIES(CoreMutations.countsTheLeaseFromReplies()),

  /** A leader has a lease even if no follower answers (safety rule 5). */
  LEASES_WITHOUT_CHECK_QUORUM(CoreMutations.leasesWithoutQuorum()),

  /** A replica accepts messages for another replica id (safety rule 2). */
  ANSWERS_FOR_ANOTHER_REPLICA(CoreMutations.answersForAnotherReplica()),

  /** Committed entries are applied before they are on the replica's own disk. */
  APPLIES_BEFORE_PERSISTED(LogMutations.appliesBeforePersisted()),

  /** A replica that installs a snapshot ignores its idempotency keys (safety rule 25). */
  DROPS_THE_DEDUPE_TABLE_AT_A_SNAPSHOT(CoreMutations.dropsTheDedupeTableAtASnapshot()),

  /** A chunk of one snapshot continues another one (safety rule 14). */
  RESUMES_ANOTHER_SNAPSHOT(
      Mutation.returns("shard.replica.snapshot.SnapshotReceiver", "isOf", true)),

  /** Everything after the first invalid record counts as a torn tail (safety rule 9). */
  TRUNCATES_AT_A_DAMAGED_MIDDLE(LogMutations.truncatesAtADamagedMiddle()),

  /** A finished write counts even for entries that were truncated since (safety rule 11). */
  IGNORES_WHAT_PERSISTED_NAMES(LogMutations.ignoresWhatPersistedNames()),

  /** A read is granted before its index is applied (safety rule 5). */
  READS_BEFORE_APPLIED(CoreMutations.readsBeforeApplied()),

  /** A leader grants reads without a round of heartbeats. */
  READS_WITHOUT_ROUND(CoreMutations.readsWithoutRound()),

  /** The lease is not checked again after the engine was read (safety rule 5). */
  TRUSTS_A_LEASE_AFTER_ITS_END(Mutation.returns("shard.replica.RaftReplica", "isLeaseValid", true)),

  /**
   * The age of a stale read counts from the leader's answer, not from the request (safety rule 7).
   */
  AGES_FROM_ANSWERS(CoreMutations.agesFromAnswers()),

  /** A segment is reused though its entries and votes are still needed (safety rule 10). */
  RECLAIMS_LIVE_SEGMENTS(LogMutations.reclaimsLiveSegments()),

  /**
   * The log is compacted up to the applied index, though the engine's disk lacks some of it (safety
   * rule 13).
   */
  COMPACTS_BEFORE_DURABLE(LogMutations.compactsBeforeDurable()),

  /** An entry's time stamp is the leader's wall clock (safety rule 24). */
  STAMPS_WITH_THE_WALL_CLOCK(CoreMutations.stampsWithTheWallClock()),

  /** A group goes quiet though a follower lacks entries (safety rule 6). */
  RESTS_THOUGH_A_FOLLOWER_LAGS(CoreMutations.restsThoughAFollowerLags()),

  /** The reply to one append counts for a later one that is in flight (safety rule 11). */
  CREDITS_THE_WRONG_APPEND(InFlightMutations.wrongAppend()),

  /** The answer to one request for a read index counts for a later one (safety rule 5). */
  CREDITS_THE_WRONG_READ(InFlightMutations.wrongRead()),
  /** A group of reads uses a read index of before its arrival (safety rule A22). */
  READS_A_GROUP_BY_AN_OLDER_INDEX(InFlightMutations.olderIndex()),

  /** With relaxed sync, not even terms and votes are forced (safety rule 12). */
  RELAXES_RAFT_TOO(Mutation.returns("log.WalAppend", "mustBeForced", false)),

  /** With relaxed sync, a node takes part again after a power failure (safety rule 12). */
  COMES_BACK_WITHOUT_ITS_DATA(
      Mutation.returns("identity.RelaxedSyncMarker", "mayHaveLostWrites", false)),

  /** A page of a scan covers keys that some shards have not returned yet (safety rule 23). */
  SCANS_PAST_THE_NEAREST_END(CoreMutations.scansPastTheNearestEnd()),

  /** A write is applied though its key has moved away since it was proposed (safety rule 19). */
  CHECKS_THE_RANGE_BEFORE_THE_LOG_ONLY(RESHAPED, CoreMutations.checksTheRangeBeforeTheLogOnly()),

  /** A replica answers reads of keys that have moved to another shard (safety rule 19). */
  READS_WHAT_MOVED_AWAY(RESHAPED, CoreMutations.readsWhatMovedAway()),

  /** The donor of a merge serves its keys though it is frozen (safety rule 21). */
  SERVES_THOUGH_FROZEN(RESHAPED, CoreMutations.servesThoughFrozen()),

  /** A learner becomes a voter before it has caught up (safety rule 15). */
  PROMOTES_BEFORE_CAUGHT_UP(RESHAPED, ReshapeMutations.promotesBeforeCaughtUp()),

  /** A merge can be decided a second time, in the other way (safety rule 21). */
  DECIDES_A_MERGE_TWICE(RESHAPED, ReshapeMutations.decidesAMergeTwice()),

  /** A child with writes of its own is made from its parent again at a restart (safety rule 20). */
  RESETS_THE_CHILD_AT_A_REPLAY(
      RESHAPED, Mutation.returns("shard.hosting.LocalLineage", "hasLived", false)),

  /** The child of a split doesn't get the idempotency keys (safety rules 20 and 25). */
  LEAVES_THE_DEDUPE_TABLE_WITH_THE_PARENT(
      RESHAPED, CoreMutations.leavesTheDedupeTableWithTheParent()),

  /** The receiver of a merge doesn't get the donor's idempotency keys (safety rules 21 and 25). */
  LEAVES_THE_DEDUPE_TABLE_WITH_THE_DONOR(
      RESHAPED, ReshapeMutations.leavesTheDedupeTableWithTheDonor()),

  /** The receiver of a merge ignores the donor's versions (safety rule 22). */
  KEEPS_ITS_VERSIONS_AT_AN_ABSORB(RESHAPED, CoreMutations.keepsItsVersionsAtAnAbsorb()),

  /** The child of a split counts its versions from 0 (safety rule 22). */
  RESTARTS_VERSIONS_IN_A_CHILD(RESHAPED, CoreMutations.restartsVersionsInAChild()),

  /** A shard carries out a step again though its epoch has passed (safety rule 16). */
  TAKES_A_STEP_OF_AN_OLD_EPOCH(RESHAPED, ReshapeMutations.takesAStepOfAnOldEpoch()),

  /** A parent deletes keys that the child of its split still copies (safety rule 20). */
  CLEANS_A_SOURCE_TOO_EARLY(DependencyMutations.sweepsUnasked()),

  /** A start forgets which replicas need each other (safety rule 20). */
  FORGETS_DEPENDENCIES(DependencyMutations.forgetsAtAStart()),

  /** A merge is applied before the disk records its need of the donor (safety rule 20). */
  MERGES_WITHOUT_A_RECORD(DependencyMutations.mergesWithoutARecord()),

  /** A child takes the keys that its parent has swept for deleted ones (safety rule 20). */
  TRUSTS_A_SWEPT_PARENT(DependencyMutations.trustsASweptParent()),

  /** A slice copies a pair whose key was written or deleted since it was read (safety rule 20). */
  UNDOES_A_WRITE_BY_A_SLICE(
      INTERRUPTED, Mutation.returns("engine.transfer.ChangedKeys", "contains", false)),

  /** A parent is rebuilt while its files have keys that its child needs (safety rule D2). */
  REBUILDS_A_NEEDED_PARENT(DependencyMutations.rebuildsUnasked()),

  /** A parent sends a snapshot before the disk records the need of its child (safety rule D2). */
  SENDS_BEFORE_THE_RECORD(DependencyMutations.sendsBeforeTheRecord()),

  /**
   * A donor's data is taken over before its replica on that node has all acknowledged writes
   * (safety rule 21).
   */
  ABSORBS_BEFORE_THE_FREEZE(
      RESHAPED, Mutation.returns("shard.machine.ReadyEntries", "hasFrozen", true)),

  /** A donor is removed before all replicas of the receiver have its data (safety rule 21). */
  RETIRES_A_DONOR_TOO_EARLY(
      RESHAPED, Mutation.returns("meta.balance.MergeProgress", "hasTakenOver", true)),

  /** A page of a scan may lack the keys of a shard that has just split (safety rule 23). */
  SCANS_OVER_A_HOLE(RESHAPED, Mutation.returns("shard.route.RangeCoverage", "isWhole", true)),

  /** A scan that begins within a hash tag asks one shard, wherever it ends (safety rule 23). */
  SCANS_ONE_SHARD_BEYOND_A_TAG(
      COUNTED, Mutation.returns("meta.shards.PartitionKey", "endsWithin", true)),

  /** A node gives its disk up after a single refusal, without a majority (safety rule 3). */
  BELIEVES_EVERY_REFUSAL(
      DECEIVED, Mutation.returns("peer.tcp.ClusterMembership", "provesEnd", true)),

  /** A node ignores that another one refuses it (safety rule 3). */
  VOTES_AFTER_A_REFUSAL(
      DECEIVED, Mutation.returns("peer.tcp.ClusterMembership", "isSuspended", false)),

  /** A node admits a peer whose running time has gone back (safety rule 3). */
  IGNORES_RUNNING_TIMES(DiskCopyMutations.ignoresRunningTimes()),

  /** A node's running time advances for peers that don't admit it (safety rule 3). */
  AGES_WHILE_ALONE(Mutation.returns("node.RunningTimeFeature", "isAdmittedBy", true)),

  /** A second process is admitted while the first one with its id answers (safety rule 3a). */
  ADMITS_A_CLONE(DiskCopyMutations.admitsAClone()),

  /** Replicas that contradict each other keep serving (safety rule 3b). */
  GOES_ON_AFTER_A_FORK(Mutation.returns("shard.replica.context.Contradictions", "stops", false)),

  /** Entries with the same index and term count as equal, whatever they hold (safety rule 3b). */
  COMPARES_ONLY_TERMS(DiskCopyMutations.comparesOnlyTerms()),

  /** A leaderless replica enters an epoch though it lacks forgotten deletions (safety rule 3b). */
  ENTERS_WITHOUT_DELETIONS(
      Mutation.returns("shard.machine.register.RegisterMachine", "hasMissedDeletions", false)),

  /** A write without an idempotency key is sent again though it may have been applied. */
  RETRIES_AN_UNKNOWN_WRITE(Mutation.returns("shard.route.WriteRequest", "isIdempotent", true)),

  /** A node sends a shard's writes to the first leader that it was named, for ever. */
  BELIEVES_THE_FIRST_LEADER_FOR_EVER(
      BrokenCalls.keepingTheFirstLeader("learn"), BrokenCalls.keepingTheFirstLeader("forget")),

  /** A node sends commands that others don't know before the feature level is raised. */
  PROPOSES_ABOVE_THE_LEVEL(Mutation.returns("meta.map.ClusterMap", "allows", true)),

  /** A cluster rises to the floor without a node that the user hasn't named (safety rule A34). */
  RISES_WITHOUT_CONFIRMATION(Mutation.returnsEmpty("control.FloorRule", "missingNodes")),

  /** A minority marks its disks with the floor once the user has confirmed (safety rule A34). */
  RISES_WITH_A_MINORITY(Mutation.returns("control.FloorRule", "hasMajority", true)),

  /** A cluster rises to the floor while a node of an older release answers (safety rule A34). */
  RISES_BESIDE_AN_OLDER_NODE(Mutation.returnsEmpty("control.FloorRule", "olderNodes")),

  /** Each operation of an atomic batch is carried out if its own condition holds. */
  JUDGES_CONDITIONS_ONE_BY_ONE(
      Mutation.returns("shard.machine.TransactionProcessor", "isFailure", false)),

  /** A key expires when its first deadline is over, though its life was prolonged. */
  EXPIRES_BY_THE_INDEX(CoreMutations.expiresByTheIndex()),

  /** Followers store no deadline for keys with a TTL. */
  INDEXES_ONLY_WHERE_IT_ASKS(CoreMutations.indexesOnlyWhereItAsks()),

  /** A shard removes expired keys of another one, which still copies them from here. */
  EXPIRES_FOREIGN_HASHES(RESHAPED, TimeMutations.expiresForeignHashes()),

  /** A replica that joins a group begins it anew (safety rule A3). */
  FOUNDS_A_LATE_REPLICA(
      RESHAPED, Mutation.returns("shard.hosting.ReplicaStarter", "isFounding", true)),

  /** The versions of a new keyspace begin at 0 (safety rule A5). */
  BEGINS_VERSIONS_AT_ZERO(CoreMutations.beginsVersionsAtZero()),

  /** A name is free while the shards of its dropped keyspace still serve (safety rule A2). */
  FREES_A_NAME_BEFORE_CLOSING(Mutation.returns("meta.KeyspaceStep$FreeName", "isClosed", true)),

  /** A dropped keyspace ages by the date (safety rule A4). */
  PURGES_BY_THE_WALL_CLOCK(TimeMutations.purgesByTheWallClock()),

  /** A reader judges the deadline of an old row by a new stamp (safety rule A6). */
  READS_THE_STAMP_AFTER_THE_ENGINE(TimeMutations.readsTheStampAfterTheEngine()),

  /** A shard's time runs on while it has no leader (safety rule A9). */
  COUNTS_LEADERLESS_TIME(TimeMutations.countsLeaderlessTime()),

  /** A read doesn't wait until an outage is counted (safety rule A25). */
  READS_BEFORE_THE_GAP_COUNTS(TimeMutations.readsBeforeTheGapCounts()),

  /** A gap also counts against the keys that were written after it (safety rule A25). */
  SHORTENS_LATER_KEYS(TimeMutations.shortensLaterKeys()),

  /** A jump of the date under running nodes counts as an outage (safety rule A25). */
  COUNTS_A_JUMP(TimeMutations.countsAJump()),

  /** TTLs stand still while a cluster is off (safety rule A25). */
  IGNORES_OUTAGES(AGED, TimeMutations.ignoresOutages()),

  /** The return of the date after a step back counts as an outage (safety rule A30). */
  FORGETS_STEPS_BACK(TimeMutations.forgetsStepsBack()),

  /** An increment after a merge lacks the keys whose deadlines were shifted (safety rule H8). */
  SKIPS_SHIFTED_DEADLINES(RECORDED, TimeMutations.skipsShiftedDeadlines()),

  /** The holder of a lock counts its time from the answer (safety rule A15). */
  COUNTS_A_LOCK_FROM_THE_ANSWER(TimeMutations.countsALockFromTheAnswer()),

  /** A cursor counts though the history no longer has what follows it (safety rule A13). */
  TRIMS_WITHOUT_WATERMARK(
      Mutation.returns("shard.machine.ChangeReader$PageReader", "hasAll", true)),

  /** A watch skips the changes that a page had no room for (safety rule A14). */
  MOVES_THE_CURSOR_PAST_ITS_VIEW(CoreMutations.movesTheCursorPastItsView()),

  /** A write to a leaderless shard has a version of the node's own clock (rule L1). */
  WRITES_WITHOUT_ASKING(LEADERLESS, LeaderlessMutations.writesWithoutAsking()),

  /** A node learns only from writes that leaderless versions are ahead of the date. */
  KEEPS_ITS_OWN_VERSION_TIME(AGED, TimeMutations.keepsItsOwnVersionTime()),

  /** A leaderless replica refuses versions that are ahead of its date (rule L5). */
  REFUSES_THE_FUTURE(LEADERLESS, LeaderlessMutations.refusesTheFuture()),

  /** Answers of two epochs count together (rule L6). */
  COUNTS_OLD_EPOCHS(
      LEADERLESS, Mutation.returns("shard.machine.register.RegisterReader", "isIn", true)),

  /** A leaderless replica is deleted though only it may have some writes (rule L8). */
  DELETES_WHO_LEAVES_AT_ONCE(
      LEADERLESS, Mutation.returns("meta.balance.LeavingReplicas", "isLetGo", true)),

  /** Deletions are forgotten though a replica lacks them (rule L9). */
  PURGES_AFTER_A_MAJORITY(LEADERLESS, LeaderlessMutations.purgesAfterAMajority()),

  /** A write is taken though its deletion may be forgotten by now (rule L10). */
  TAKES_LATE_WRITES(
      LEADERLESS, Mutation.returns("shard.machine.register.RegisterMachine", "isLate", false)),

  /** A leaderless replica answers before it has applied its log again (rule L12). */
  ANSWERS_BEFORE_REPLAY(
      LEADERLESS, Mutation.returns("shard.leaderless.ReplicaService", "isReady", true)),

  /** Two nodes may give the same version (rule L4). */
  GIVES_VERSIONS_WITHOUT_THE_NODE(LEADERLESS, LeaderlessMutations.versionsWithoutTheNode()),

  /** A leaderless shard changes its voters again before they were compared (rule L7). */
  STEPS_WITHOUT_A_SWEEP(LEADERLESS, LeaderlessMutations.stepsWithoutASweep()),

  /** Each attempt of a write to a leaderless shard has a version of its own (rule L2). */
  TRIES_AGAIN_WITH_A_NEW_VERSION(LEADERLESS, LeaderlessMutations.newVersionForEachAttempt()),

  /** A read tells a value of a leaderless shard that only one replica has (rule L3). */
  TELLS_BEFORE_WRITING_BACK(LEADERLESS, LeaderlessMutations.withoutRepair()),

  /** A group of leaderless reads compares the versions of its first key only (rule L3). */
  COMPARES_THE_FIRST_KEY_ONLY(LEADERLESS, LeaderlessMutations.comparesOneKey()),

  /** A node's versions begin at its date after each start (rule L4). */
  STARTS_AT_THE_WALL_CLOCK(LEADERLESS, LeaderlessMutations.startsAtTheWallClock()),

  /** A copy that was sent in one epoch is taken in a later one (rule L10). */
  CARRIES_A_COPY_ACROSS_EPOCHS(LEADERLESS, CoreMutations.carriesACopyAcrossEpochs()),

  /** A leader confirms a hold without asking a majority (rule B1). */
  CONFIRMS_WITHOUT_A_ROUND(BACKED_UP, BackupMutations.withoutRound()),

  /** A shard splits or merges during its hold (rule B1). */
  HOLDS_WRITES_BUT_NO_STEPS(BACKED_UP, BackupMutations.stepsPass()),

  /** A leader confirms a hold that has ended, by time or with its term (rule B2). */
  CONFIRMS_A_BROKEN_HOLD(BACKED_UP, BackupMutations.afterBreak()),

  /** Keys expire before their keyspace is opened (rule B9). */
  EXPIRES_WHILE_LOADING(BACKED_UP, BackupMutations.servesWhileLoading()),

  /** A backup reads a leaderless shard from one replica (rule L13). */
  BACKS_UP_ONE_REPLICA(LEADERLESS, BackupMutations.fromOneReplica()),

  /** A leaderless replica goes on after a gap in a journal as if there were none (rule L14). */
  IGNORES_A_GAP(LEADERLESS, LeaderlessMutations.ignoresAGap()),

  /** A fill takes the name as soon as the old shards are closed (rule B12). */
  FILLS_WITHOUT_A_SECOND_CHECK(BACKED_UP, BackupMutations.withoutSecondCheck()),

  /** A new run of a recorded restore begins with all keyspaces (rule B13). */
  FORGETS_RESTORED_KEYSPACES(BACKED_UP, BackupMutations.forgetsRestored()),

  /** The keys of a range are deleted whatever their versions are by then. */
  DELETES_A_RANGE_WITHOUT_VERSIONS(COUNTED, BrokenCalls.deletingWithoutVersions()),

  /** The child of a split doesn't get the writers (safety rule A18). */
  LEAVES_WRITERS_WITH_THE_PARENT(COUNTED, WriterMutations.oneSideOfASplit()),
  /** The receiver of a merge doesn't get the donor's writers (safety rule A18). */
  LEAVES_WRITERS_WITH_THE_DONOR(COUNTED, WriterMutations.forgetsTheDonor()),
  /** A copy of a writer's earlier request is applied (safety rule A18). */
  APPLIES_A_LATE_COPY(COUNTED, WriterMutations.lateCopy()),
  /** A line that a split has moved is refused, though a lost attempt may have applied it. */
  REFUSES_A_MOVED_LINE_IN_DOUBT(COUNTED, WriterMutations.refusesMovedLines()),
  /** A leader proposes a write that was forwarded for another term (safety rule A23). */
  PROPOSES_IN_ANY_TERM(COUNTED, WriterMutations.inAnyTerm()),

  /** A follower repeats a write that its leader may still commit (safety rule A23). */
  REPEATS_WITHIN_THE_TERM(WriterMutations.beforeTheTermIsOver()),

  /** A follower repeats a write that came to it in a snapshot (safety rule A23). */
  REPEATS_AFTER_A_SNAPSHOT(COUNTED, WriterMutations.ignoresTheSnapshot()),

  /** The client calls a write not done though one of its attempts was lost. */
  CALLS_THE_UNKNOWN_NOT_DONE(COUNTED, WriterMutations.forgetsTheDoubt()),
  /** The client repeats a write without a writer, as in a leaderless keyspace. */
  REPEATS_A_LEADERLESS_WRITE(COUNTED, WriterMutations.repeatsWithoutAWriter()),
  /** An add gives a living key a new deadline. */
  RENEWS_THE_DEADLINE_AT_AN_ADD(COUNTED, WriterMutations.renewsTheDeadline()),

  /** A put that should keep the key's TTL removes it (safety rule A33). */
  DROPS_A_KEPT_TTL(TRANSACTED, WriterMutations.ignoresKeepsTtl("shard.machine.WriteEffect", "of")),

  /** Only the replica at which the client waits looks for the deadline that a put keeps. */
  KEEPS_A_TTL_ONLY_WHERE_IT_ASKS(
      TRANSACTED,
      WriterMutations.ignoresKeepsTtl("shard.machine.VersionedValues", "dependsOnStored")),

  /** A replica takes its view when it is first asked, not at the entry. */
  TAKES_A_LATE_VIEW(COMPARED, ComparisonMutations.lateView()),

  /** Rows that the shard has split off are compared, too. */
  COMPARES_FOREIGN_ROWS(COMPARED, ComparisonMutations.foreignRows()),

  /** A comparison without an answer counts as equal (safety rule C9). */
  TAKES_SILENCE_AS_EQUAL(COMPARED, ComparisonMutations.silenceAsEqual()),

  /** A replica that has lost its state applies entries to an empty engine (safety rule D1). */
  APPLIES_WITHOUT_STATE(RepairMutations.appliesWithoutState()),
  /** Damaged files are deleted before a snapshot has arrived (safety rule D2). */
  DELETES_THE_LAST_COPY(RepairMutations.deletesAtOnce()),
  /** A node with a damaged log gives up its data though a shard needs it (safety rule D3). */
  GIVES_UP_WITHOUT_A_MAJORITY(RepairMutations.givesUpUnasked()),
  /** A node that has lost its disk gets a replica in the place of a sound one (safety rule 15). */
  BALANCES_BEFORE_REPAIR(RESHAPED, RepairMutations.balancesFirst()),
  /** A snapshot ends with its sender's leadership (safety rule 14). */
  SENDS_ONLY_AS_LEADER(RepairMutations.sendsOnlyAsLeader()),
  /** A home keeps no record of an attempt that it aborts (safety rule T1). */
  RESOLVES_WITHOUT_A_RECORD(TRANSACTED, TransactionMutations.resolvesWithoutARecord()),
  /** A home judges each copy of a decision anew (safety rule T1). */
  DECIDES_AGAIN(TRANSACTED, TransactionMutations.decidesAgain()),
  /** A decision is dropped, and no fence takes its place (safety rule T1). */
  FORGETS_WITHOUT_A_FENCE(TRANSACTED, TransactionMutations.forgetsWithoutAFence()),
  /** The child of a split begins without fences (safety rule T1). */
  LEAVES_THE_FENCE_BEHIND(TRANSACTED, TransactionMutations.leavesTheFenceBehind()),
  /** A commit applies any lock of its attempt (safety rule T2). */
  IGNORES_THE_TICKET(TRANSACTED, TransactionMutations.ignoresTheTicket()),
  /** A coordinator drops the locks when the home doesn't answer (safety rule T3). */
  RELEASES_IN_DOUBT(TRANSACTED, TransactionMutations.releasesInDoubt()),
  /** An attempt that is forgotten after a lost answer is made again (safety rule T3). */
  TAKES_FORGOTTEN_FOR_ABORTED(TRANSACTED, TransactionMutations.takesForgottenForAborted()),
  /** A commit is forgotten though the child of a split has its locks (safety rule T4). */
  TAKES_ONE_FINISH_FOR_A_SPLIT_PART(TRANSACTED, TransactionMutations.takesOneFinishForASplitPart()),
  /** A condition that fails outside the home ends the transaction (safety rule T5). */
  FAILS_WITHOUT_ASKING_THE_HOME(TRANSACTED, TransactionMutations.failsWithoutAskingTheHome()),
  /** The repeat of a transaction applies its other parts again (safety rule T5). */
  COMMITS_THE_LOCKS_OF_A_REPEAT(TRANSACTED, TransactionMutations.commitsTheLocksOfARepeat()),
  /** Shared locks keep no write out (safety rule T6). */
  LOCKS_ONLY_WRITES(TRANSACTED, TransactionMutations.locksOnlyWrites()),
  /** Plain writes ignore locks (safety rule T6). */
  WRITES_PAST_A_LOCK(TRANSACTED, TransactionMutations.writesPastALock()),
  /** Gets and scans ignore locks (safety rule T7). */
  READS_PAST_A_LOCK(TRANSACTED, TransactionMutations.readsPastALock()),
  /** A key expires while it is locked (safety rule T8). */
  EXPIRES_A_LOCKED_KEY(TRANSACTED, TransactionMutations.expiresALockedKey()),
  /** Parts that are prepared at the same time wait for locks (safety rule T9). */
  WAITS_OUT_OF_ORDER(TRANSACTED, TransactionMutations.waitsOutOfOrder()),
  /** A committed put is indexed under its reserved version (safety rule T10). */
  INDEXES_UNDER_THE_RESERVED_VERSION(
      TRANSACTED, TransactionMutations.indexesUnderTheReservedVersion()),
  /** A cut leaves out committed writes that are still locks (safety rule T11). */
  CUTS_WITHOUT_DECIDED_LOCKS(TRANSACTED, TransactionMutations.cutsWithoutDecidedLocks()),
  /** Steps go to the keyspace that has the name now (safety rule T12). */
  ROUTES_BY_NAME(TRANSACTED, TransactionMutations.routesByName()),
  /** Writes that may meet a lock pass the hold of a cut (safety rule T13). */
  RELEASES_PAST_A_HOLD(TRANSACTED, TransactionMutations.releasesPastAHold()),
  /** The parent of a split keeps the locks of its child (safety rule T14). */
  TOUCHES_FOREIGN_LOCKS(TRANSACTED, TransactionMutations.touchesForeignLocks()),
  /** A touch passes the lock of a checked deadline (safety rule T15). */
  RENEWS_A_CHECKED_DEADLINE(TRANSACTED, TransactionMutations.renewsACheckedDeadline()),

  /** A shard that begins to keep renewals lets older positions pass (safety rule H1). */
  KEEPS_THE_WATERMARK(RECORDED, HistoryMutations.keepsTheWatermark()),
  /** A touch leaves no row in the history (safety rule H2). */
  FORGETS_RENEWALS(RECORDED, HistoryMutations.forgetsRenewals()),
  /** An increment doesn't look at the watermarks (safety rule H3). */
  CONTINUES_OVER_A_GAP(RECORDED, HistoryMutations.continuesOverAGap()),
  /** An increment has no row for a changed key that has expired (safety rule H4). */
  SKIPS_EXPIRED_KEYS(RECORDED, HistoryMutations.skipsExpiredKeys()),
  /** An increment takes one position for all hashes of a shard (safety rule H5). */
  COMPARES_BY_SHARD(RECORDED, HistoryMutations.comparesByShard()),
  /** A restore takes a key from each link that has it (safety rule H7). */
  LOADS_OLDER_ROWS(RECORDED, HistoryMutations.loadsOlderRows()),
  /** A restore keeps the deadlines of older links by the wall clock (safety rule H8). */
  KEEPS_OLDER_DEADLINES(RECORDED, HistoryMutations.keepsOlderDeadlines()),

  /** A node that was given up serves its only replica until it is refused (safety rule D4). */
  SERVES_AT_ONCE_AFTER_A_START(RECOVERED, RepairMutations.servesAtOnceAfterAStart()),

  /** An empty shard begins with the first versions of the lost one (safety rule D5). */
  REUSES_LOST_VERSIONS(RECOVERED, RepairMutations.reusesLostVersions()),

  /** The locks of a lost home are dropped without being saved (safety rule D6). */
  SAVES_NO_LOCKS(RECOVERED, RepairMutations.savesNoLocks()),

  /** A successor serves before it has all keys of its survivor (safety rule D7). */
  OPENS_A_SUCCESSOR_EARLY(RECOVERED, RepairMutations.opensASuccessorEarly()),

  /** The keys of a survivor keep versions below those of lost writes (safety rule D7). */
  KEEPS_SURVIVING_VERSIONS(RECOVERED, RepairMutations.keepsTheVersionsOfASurvivor()),

  /** A successor aborts the transactions that its survivor has committed (safety rule D7). */
  DROPS_SURVIVING_DECISIONS(RECOVERED, RepairMutations.dropsTheDecisionsOfASurvivor()),

  /** A successor applies a write again that its survivor has a record of (safety rule D7). */
  DROPS_SURVIVING_RECORDS(RECOVERED, RepairMutations.dropsTheRecordsOfASurvivor()),

  /** A node that was away for long carries out the writes that have waited for it. */
  KEEPS_OLD_WRITES(AbsenceMutations.keepsOldWrites()),

  /** A leader takes the writes of a node that has been silent for long at once. */
  TRUSTS_A_RETURNING_PEER(AbsenceMutations.trustsAReturningPeer()),

  /** A node forwards writes to a restarted one before it has heard its date. */
  WRITES_TO_A_RESTARTED_PEER(AbsenceMutations.writesToARestartedPeerAtOnce()),

  /** Leases and the age of stale reads leave a sleep out. */
  COUNTS_NO_SLEEP(AbsenceMutations.countsNoSleep()),

  /** A node that wakes cut off goes on with the date from before its sleep. */
  KEEPS_THE_DATE_OVER_A_SLEEP(AbsenceMutations.keepsTheDateFromBeforeASleep()),

  /** A node that returns serves forwarded requests without asking meta. */
  SERVES_FORWARDS_AT_ONCE(AbsenceMutations.servesForwardsAtOnce()),

  /** Nodes that return together ask meta only for shards with one replica. */
  ASKS_ONLY_FOR_AN_ONLY_REPLICA(AbsenceMutations.asksOnlyForAnOnlyReplica()),

  /** A node keeps a record of each replica that it has ever removed. */
  REMEMBERS_EACH_REPLICA(AGED, GrowthMutations.remembersEachReplica()),

  /** A shard keeps a fence for each node that has ever left. */
  KEEPS_FENCES_OF_FORMER_NODES(AGED, GrowthMutations.keepsFencesOfFormerNodes()),

  /** Meta takes a snapshot only when its log has reached the limit of bytes. */
  REPLAYS_THE_WHOLE_LOG(AGED, GrowthMutations.replaysTheWholeLog()),

  /** Pools serve requests in the order of their arrival, and have no reserve. */
  SERVES_IN_ORDER_OF_ARRIVAL(SHARED, SharingMutations.orderOfArrival()),

  /** One user may take all room for the records of retries. */
  RESERVES_NO_RECORDS(SHARED, SharingMutations.noReserveOfRecords()),

  /** A request that has timed out stays in line, and nobody releases what it gets later. */
  STAYS_IN_LINE(SHARED, SharingMutations.staysInLine()),

  /** A line isn't told that its key has changed (safety rule W2). */
  LINES_MISS_WRITES(WaitMutations.missesWrites()),
  /** A line stays in a shard that has given its key away (safety rule W2). */
  KEEPS_OUTDATED_LINES(RESHAPED, WaitMutations.keepsOutdatedLines()),
  /** Each waiter of a dead node gets a turn of its own (safety rule W2). */
  KEEPS_THE_WAITERS_OF_DEAD_NODES(WaitMutations.keepsSilentNodes()),
  /** A waiter doesn't join again when its leader is gone (safety rule W2). */
  SLEEPS_ON_WITHOUT_A_PLACE(WaitMutations.sleepsOnWithoutAPlace()),
  /** A repeat waits for the lock that its first copy has taken (safety rule W3). */
  LETS_A_REPEAT_WAIT(WaitMutations.letsARepeatWait()),
  /** A line never leaves its key free for clients that poll. */
  LEAVES_POLLERS_NO_GAP(WaitMutations.leavesNoGap()),
  /** A shard deletes keys that were written after the deletion began (safety rule A21). */
  DELETES_NEW_KEYS_OF_A_RANGE(COUNTED, RangeMutations.coversAllVersions()),
  /** A shard deletes keys that a transaction has locked (safety rule A21). */
  DELETES_A_RANGE_PAST_LOCKS(COUNTED, RangeMutations.ignoresLocks()),

  /** Disks report a force as done, but do nothing. */
  DISKS_LIE(SimFaults.Honesty.LYING),

  /** Disks make durable only what the previous force should have. */
  DISKS_FORCE_TOO_LATE(SimFaults.Honesty.LATE);

  private final Scenario.Kind kind;
  private final List<Mutation> mutations;
  private final SimFaults.Honesty disks;

  ClusterMutant(Mutation... mutations) {
    this(STEADY, mutations);
  }

  ClusterMutant(Scenario.Kind kind, Mutation... mutations) {
    this.kind = kind;
    this.mutations = List.of(mutations);
    disks = SimFaults.Honesty.HONEST;
  }

  /** Breaks the disks, not the code. */
  ClusterMutant(SimFaults.Honesty disks) {
    kind = STEADY;
    mutations = List.of();
    this.disks = disks;
  }

  @Override
  public Scenario scenario(long seed, long seconds) {
    return Scenario.of(kind, seed, seconds);
  }

  @Override
  public List<Mutation> mutations() {
    return mutations;
  }

  @Override
  public SimFaults.Honesty disks() {
    return disks;
  }
}
