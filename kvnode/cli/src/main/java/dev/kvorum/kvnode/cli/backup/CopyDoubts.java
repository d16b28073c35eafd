package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.LogOutline;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the pairs of copies of one keyspace whose order the disks don't prove. Pure. */
final class CopyDoubts {

  enum Doubt {
    LOG_ENDS_DIFFER(false, "the log of the second has entries at its end that the first lacks"),
    MERGE_LIKELY(false, "these salvages suggest which is newer, but don't prove it"),
    FORK(true, "the disks have two histories of these keys, and both may have acknowledged writes"),
    MERGE_UNKNOWN(true, "these salvages don't tell which is newer");

    /** Whether a wrong choice may lose a write that is known to be committed. */
    final boolean needsChoice;

    final String why;

    Doubt(boolean needsChoice, String why) {
      this.needsChoice = needsChoice;
      this.why = why;
    }
  }

  private final MergeHints hints;

  /** The copies whose log contradicts that of another disk. */
  private final Set<DiskCopy> forked = new HashSet<>();

  CopyDoubts(List<DiskCopy> all) {
    hints = new MergeHints(all);
    for (DiskCopy one : all) {
      for (DiskCopy other : all) {
        if (one.shard() == other.shard() && one.fitTo(other) == LogOutline.Fit.FORKED) {
          forked.add(one);
        }
      }
    }
  }

  /** The copies have a hash in common. */
  Optional<Doubt> between(DiskCopy one, DiskCopy other) {
    if (one.backup().equals(other.backup())) {
      return Optional.empty();
    }
    // Only its own log shows to which of two histories a further copy belongs.
    boolean isForkNear = forked.contains(one) || forked.contains(other);
    if (isForkNear && (one.shard() != other.shard() || !one.overlapsInLog(other))) {
      return Optional.of(Doubt.FORK);
    }
    if (one.shard() == other.shard()) {
      return switch (one.fitTo(other)) {
        case CONTINUED -> Optional.empty();
        case END_DIFFERS -> Optional.of(Doubt.LOG_ENDS_DIFFER);
        case FORKED -> Optional.of(Doubt.FORK);
      };
    }
    return switch (one.shard() < other.shard()
        ? hints.judge(one, other)
        : hints.judge(other, one)) {
      case PROVEN -> Optional.empty();
      case ABSORBED, NOT_ABSORBED -> Optional.of(Doubt.MERGE_LIKELY);
      case UNKNOWN -> Optional.of(Doubt.MERGE_UNKNOWN);
    };
  }

  boolean needChoice(DiskCopy one, DiskCopy other) {
    return between(one, other).filter(doubt -> doubt.needsChoice).isPresent();
  }

  /** Whether hints say that one of some copies has absorbed the shard of this one. */
  boolean isLikelyAbsorbed(DiskCopy copy, List<DiskCopy> rivals) {
    return rivals.stream()
        .filter(rival -> rival.shard() < copy.shard())
        .anyMatch(older -> hints.judge(older, copy) == MergeHints.Verdict.ABSORBED);
  }
}
