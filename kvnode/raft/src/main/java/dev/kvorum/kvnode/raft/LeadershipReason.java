package dev.kvorum.kvnode.raft;

/** Why a replica became the leader of its group, or stopped leading it. */
public enum LeadershipReason {
  /** It became leader: it had heard none, and a majority elected it (Raft §5.2). */
  ELECTION_TIMEOUT,
  /** Leadership was transferred to this replica, or from it to another one (thesis §3.10). */
  TRANSFER,
  /** It stopped leading: no majority answered for an election timeout (thesis §6.2). */
  LOST_QUORUM,
  /** It stopped leading: another replica has a later term (Raft §5.1). */
  NEWER_TERM,
  /** It stopped leading: it is no longer a voter of the group (thesis §4.2.2). */
  REMOVED
}
