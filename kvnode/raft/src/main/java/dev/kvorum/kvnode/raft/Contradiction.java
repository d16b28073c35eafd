package dev.kvorum.kvnode.raft;

import java.util.Arrays;

/**
 * A leader's message that can't be true together with this replica's log. Raft never sends such a
 * message while all disks keep what they have acknowledged, so some node runs on an old copy of its
 * disk (safety rule 3b). The core throws this before the message has changed anything.
 */
public final class Contradiction extends RuntimeException {

  /** What the message proves. */
  public enum Kind {
    /** This replica has lost entries that it has acknowledged. */
    LOST_ENTRIES,
    /** The group has two histories, and this replica can't tell whose disk is to blame. */
    FORK
  }

  private final Kind kind;

  private Contradiction(Kind kind, String because, Object... values) {
    super(because.formatted(values));
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /**
   * Throws if a leader's entry has the index and the term of a stored one, but other content. Raft
   * takes two such entries for the same. The core doesn't have the content of older entries, so its
   * caller makes this check.
   */
  public static void checkContent(Entry ofLeader, Entry stored) {
    if (ofLeader.position().equals(stored.position())
        && (ofLeader.kind() != stored.kind() || !Arrays.equals(ofLeader.data(), stored.data()))) {
      throw new Contradiction(
          Kind.FORK,
          "the leader and this replica have different entries %d of term %d",
          stored.index(),
          stored.term());
    }
  }

  /**
   * Throws if a message of this term or a later one contradicts the replica.
   *
   * @param leader of the replica's term, or {@link HardState#NOBODY}
   */
  static void check(Message.FromLeader message, ReplicaState replica, long leader) {
    long sender = message.route().from();
    if (message.term() == replica.term() && leader != HardState.NOBODY && leader != sender) {
      throw new Contradiction(
          Kind.FORK, "replicas %d and %d both lead term %d", leader, sender, message.term());
    }
    if (message instanceof Message.Heartbeat heartbeat) {
      checkAcknowledged(heartbeat, replica);
    } else if (message instanceof Message.Append append) {
      checkCommitted(append.previous(), replica);
      for (Entry entry : append.entries()) {
        if (entry.index() > replica.commit()) {
          break;
        }
        checkCommitted(entry.position(), replica);
      }
    }
  }

  /**
   * A heartbeat names only entries that its receiver has acknowledged to this leader. The receiver
   * then had these entries on its disk, and the leader's term too.
   */
  private static void checkAcknowledged(Message.Heartbeat heartbeat, ReplicaState replica) {
    if (heartbeat.commit() > replica.log.lastIndex()
        || heartbeat.commit() > 0 && heartbeat.term() > replica.term()) {
      throw new Contradiction(
          Kind.LOST_ENTRIES,
          "it has acknowledged entry %d in term %d, but its log ends with entry %d and it is in term %d",
          heartbeat.commit(),
          heartbeat.term(),
          replica.log.lastIndex(),
          replica.term());
    }
  }

  /**
   * A leader has every committed entry. The terms of compacted entries are no longer known, but
   * none of them is above the term of the last committed entry.
   */
  private static void checkCommitted(LogPosition ofLeader, ReplicaState replica) {
    long commit = replica.commit();
    if (ofLeader.index() <= commit
        && (ofLeader.term() > replica.log.termAt(commit) || !replica.log.matches(ofLeader))) {
      throw new Contradiction(
          Kind.FORK,
          "the leader's entry %d is of term %d, and this replica has committed another one",
          ofLeader.index(),
          ofLeader.term());
    }
  }
}
