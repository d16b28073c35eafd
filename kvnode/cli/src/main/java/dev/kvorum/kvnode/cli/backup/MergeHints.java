package dev.kvorum.kvnode.cli.backup;

import java.util.List;
import java.util.Optional;

/**
 * Judges whether a shard has absorbed a younger one, where the committed versions of their copies
 * are unknown: in salvages of 0.7.0 and earlier, and for some survivors. Pure.
 *
 * <p>There are three hints, and each of them can mislead. Uncommitted entries raise a version. The
 * clocks of two shards may differ. A replica may lag behind the others on its disk. So a verdict
 * needs two hints.
 *
 * @param all the copies of a keyspace on all disks
 */
record MergeHints(List<DiskCopy> all) {

  enum Verdict {
    /** The facts decide, and no hint is needed. */
    PROVEN,
    ABSORBED,
    NOT_ABSORBED,
    UNKNOWN
  }

  /** The copies have a hash in common. */
  Verdict judge(DiskCopy older, DiskCopy younger) {
    // A shard keeps its first hash for life, and absorbs only shards above that.
    if (older.facts().isProvenNewerThan(younger.facts())
        || !older.facts().mayBeNewerThan(younger.facts())
        || firstHash(older) >= firstHash(younger)) {
      return Verdict.PROVEN;
    }
    boolean byVersion = older.facts().version() > younger.facts().version();
    boolean byTime = older.part().shard().stampMillis() > younger.part().shard().stampMillis();
    boolean isAbsorbed = byNeighbour(older, younger).orElse(byVersion);
    boolean isConfirmed =
        isAbsorbed == byTime || byNeighbour(older, younger).equals(Optional.of(byVersion));
    if (!isConfirmed) {
      return Verdict.UNKNOWN;
    }
    return isAbsorbed ? Verdict.ABSORBED : Verdict.NOT_ABSORBED;
  }

  /**
   * The disk of the younger shard may have the older shard too, without their common hashes. A
   * newer log of the older shard has then got these hashes afterwards.
   */
  private Optional<Boolean> byNeighbour(DiskCopy older, DiskCopy younger) {
    return all.stream()
        .filter(each -> each.shard() == older.shard() && each.backup().equals(younger.backup()))
        .findFirst()
        .map(older::hasNewerLogThan);
  }

  /** A salvage may have only a part of a shard's range. */
  private long firstHash(DiskCopy copy) {
    return all.stream()
        .filter(each -> each.shard() == copy.shard())
        .mapToLong(each -> each.facts().range().from())
        .min()
        .orElseThrow();
  }
}
