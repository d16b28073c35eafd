package dev.kvorum.kvnode.raft;

/**
 * A position in a replicated log: an index and the term of its entry. Two logs that hold the same
 * position are equal up to it (Raft §5.3, log matching).
 */
public record LogPosition(long index, long term) implements Comparable<LogPosition> {

  /** Before the first entry. */
  public static final LogPosition ZERO = new LogPosition(0, 0);

  /**
   * The base of a new group's log, which its first replicas share. It is above {@link #ZERO}, so
   * that a replica without a log is behind every log and gets a snapshot that names the members.
   */
  public static final LogPosition FOUNDING = new LogPosition(1, 0);

  /**
   * Compares how up to date logs are that end at these positions: first by term, then by length
   * (Raft §5.4.1).
   */
  @Override
  public int compareTo(LogPosition other) {
    int byTerm = Long.compare(term, other.term);
    return byTerm != 0 ? byTerm : Long.compare(index, other.index);
  }
}
