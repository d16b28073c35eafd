package dev.kvorum.kvnode.raft;

/** The roles of a replica (Raft §5.1; pre-candidate: thesis §9.6). */
public enum RoleName {
  FOLLOWER,
  PRE_CANDIDATE,
  CANDIDATE,
  LEADER
}
