package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.raft.LogPosition;
import java.util.List;

/**
 * What is known of the log of a replica: enough to tell whether another log of its shard continues
 * it. Manifests have it as JSON with these names.
 *
 * @param terms the first known entry of each of its last terms, in order
 * @param committed the last entry that the replica knew as committed. Its term is 0 if damage has
 *     made it unknown
 * @param digests of a few entries. Two clusters that were started from copies of the same disks use
 *     the same terms and indexes, so only the content tells their logs apart
 * @param contradicted whether its node has noted that a leader's log contradicts this one (safety
 *     rule 3b)
 */
public record LogOutline(
    List<LogPosition> terms,
    LogPosition end,
    LogPosition committed,
    List<Digest> digests,
    boolean contradicted)
    implements Comparable<LogOutline> {

  /** The checksum of the entry at a position. */
  public record Digest(LogPosition at, long crc32c) {}

  /** How a log fits to a newer log of the same shard. */
  public enum Fit {
    /** Nothing shows that the newer log lacks one of its entries. */
    CONTINUED,
    /** The newer log lacks its last entries, which are not known to be committed. */
    END_DIFFERS,
    /** The newer log lacks committed entries, or the shard has had two histories. */
    FORKED
  }

  /** A log of which only the last position is known. */
  public static LogOutline endingAt(LogPosition end) {
    return new LogOutline(List.of(end), end, LogPosition.ZERO, List.of(), false);
  }

  /** As in an election, unless damage has made the last term of a longer log unknown. */
  @Override
  public int compareTo(LogOutline other) {
    if (hasLostTerms() && committed.index() > other.end.index()) {
      return 1;
    }
    return other.hasLostTerms() && other.committed.index() > end.index()
        ? -1
        : end.compareTo(other.end);
  }

  private boolean hasLostTerms() {
    return committed.term() == 0 && committed.index() > LogPosition.FOUNDING.index();
  }

  /** Whether both outlines know the term of some index. */
  public boolean overlaps(LogOutline other) {
    return terms.getFirst().index() <= other.end.index()
        && other.terms.getFirst().index() <= end.index();
  }

  public Fit fitTo(LogOutline newer) {
    if (newer.lacks(committed) || differsInContent(newer)) {
      return Fit.FORKED;
    }
    if (newer.lacks(end)) {
      return contradicted || newer.contradicted ? Fit.FORKED : Fit.END_DIFFERS;
    }
    // The newer log may have dropped the entries that would show the contradiction.
    return contradicted && !end.equals(newer.end) ? Fit.FORKED : Fit.CONTINUED;
  }

  /** False also if the outline doesn't reach back far enough to tell. */
  private boolean lacks(LogPosition entry) {
    if (entry.index() > end.index()) {
      return true;
    }
    return entry.term() != 0
        && !hasLostTerms()
        && terms.reversed().stream()
            .filter(first -> first.index() <= entry.index())
            .findFirst()
            .map(first -> first.term() != entry.term())
            .orElseGet(() -> entry.term() > terms.getFirst().term());
  }

  private boolean differsInContent(LogOutline other) {
    return digests.stream()
        .anyMatch(
            own ->
                other.digests.stream()
                    .anyMatch(each -> each.at().equals(own.at()) && !each.equals(own)));
  }
}
