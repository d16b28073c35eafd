package dev.kvorum.kvnode.sim.faults;

/** The faults that the simulation injects. */
public enum Fault {
  /** The power of a node fails: data that was not forced is lost or torn. */
  POWER_LOSS,
  /** The power fails in the middle of writing: between any two operations of the disk. */
  TORN_WRITE,
  /** The process dies and the machine goes on. */
  KILL,
  /** The process stops in order, and then the machine does: nothing is lost, however it syncs. */
  REBOOT,
  /** All nodes lose power at once. */
  BLACKOUT,
  /** A process is stopped while its clock runs on: SIGSTOP. */
  PAUSE,
  /** Two groups of nodes can't reach each other. */
  PARTITION,
  /** One node gets nothing from another, while the other direction works. */
  ONE_WAY,
  /** A connection breaks and is back at once. */
  DISCONNECT,
  LOSS,
  DUPLICATION,
  REORDERING,
  DELAY,
  /**
   * Messages to one node arrive late, but in order. Messages from it arrive in time, and in half of
   * the cases not at all after a while.
   */
  LATE_ARRIVALS,
  /** Messages reach another replica of their group than the one that they name. */
  MISDELIVERY,
  /** All writes of a node are slow. */
  SLOW_DISK,
  /** Only writes of a node's log are slow. */
  SLOW_LOG,
  /** Only a node's background tasks are slow: snapshots, flushes, new shards. */
  SLOW_BACKGROUND,
  /** Other data fills the disk, nearly or fully, and is deleted after a while. */
  FULL_DISK,
  /** A force fails, which ends the process; the data that was to be forced is gone. */
  FAILED_FORCE,
  /**
   * A bit in the synced part of the log flips while the node is down, and is restored after a
   * while, unless the node has joined as a new one by then.
   */
  DAMAGE,
  /** The wall clock jumps by up to hours. */
  WALL_JUMP,
  /** A node comes back with an empty disk, for good. */
  WIPED_DISK,
  /** No fault, but it disturbs as much: a leader has to transfer its leadership. */
  TRANSFER,
  /**
   * An impostor greets all nodes in a node's name, with a boot number that it never had. For a
   * while it also answers at the node's address, and refuses every connection as from an old copy
   * or a removed node.
   */
  IMPOSTOR,
  /** Some requests between nodes arrive many seconds late. */
  HELD_BACK,
  /**
   * A node transfers its leaderships and then gets no Raft messages for a while, so it believes
   * that it still leads. Requests still reach it. It also strikes while a cut waits for a late
   * view.
   */
  UNNOTICED_TRANSFER,
  /** Requests to a node are held up while it transfers its leaderships and gets them back. */
  RETURNING_LEADER,
  /**
   * A node can send but hears nothing for about a second, and leaders change before it does again.
   */
  DEAF_FOLLOWER,
  /** The files of an engine can't be read, for good or for a while. */
  DAMAGED_ENGINE,
  /** While a node is down, its engines are deleted, or a bit flips in one of its snapshots. */
  LOST_STATE,
  /** A node's disk hangs or crawls, for so long that the cluster acts on it. */
  SICK_DISK,
  /** Two nodes can't reach each other, in one direction or both, for as long. */
  BROKEN_LINK,
  /**
   * The engines of several nodes fail at the same moment and for a while, as on shared storage. The
   * error strikes the replicas of one shard, or of several.
   */
  SHARED_ERRORS
}
