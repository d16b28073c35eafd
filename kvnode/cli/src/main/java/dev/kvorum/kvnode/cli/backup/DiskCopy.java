package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.LogOutline;
import dev.kvorum.kvnode.backup.ShardCopy;
import dev.kvorum.kvnode.raft.LogPosition;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A shard in the salvage of one disk.
 *
 * <p>This is a class, because a choice compares copies often, and a record would compare their
 * whole manifests.
 */
final class DiskCopy {

  private final RestorePlan.Part part;
  private final ShardCopy facts;

  private DiskCopy(RestorePlan.Part part, ShardCopy facts) {
    this.part = part;
    this.facts = facts;
  }

  static List<DiskCopy> allOf(KeyspaceChain disk) {
    List<RestorePlan.Part> parts = RestorePlan.partsOf(disk);
    List<ShardCopy> recorded = disk.contents().evidence().copies();
    return IntStream.range(0, parts.size())
        .mapToObj(
            i ->
                new DiskCopy(
                    parts.get(i),
                    recorded.isEmpty() ? withoutEvidence(parts.get(i).shard()) : recorded.get(i)))
        .toList();
  }

  /** Salvages of 0.7.0 and earlier don't record what was committed. */
  private static ShardCopy withoutEvidence(CutShard shard) {
    return new ShardCopy(
        Long.parseLong(shard.id()),
        shard.range(),
        LogOutline.endingAt(new LogPosition(shard.index(), shard.term())),
        shard.version(),
        ShardCopy.CommittedVersion.atMost(shard.version()));
  }

  RestorePlan.Part part() {
    return part;
  }

  ShardCopy facts() {
    return facts;
  }

  String backup() {
    return part.backup();
  }

  long shard() {
    return facts.shard();
  }

  boolean hasNewerLogThan(DiskCopy other) {
    return facts.log().compareTo(other.facts.log()) > 0;
  }

  boolean overlapsInLog(DiskCopy other) {
    return facts.log().overlaps(other.facts.log());
  }

  /** How the older of the logs of two copies of one shard fits to the newer one. */
  LogOutline.Fit fitTo(DiskCopy other) {
    boolean isNewer =
        hasNewerLogThan(other)
            || !other.hasNewerLogThan(this) && backup().compareTo(other.backup()) > 0;
    return isNewer ? other.facts.log().fitTo(facts.log()) : facts.log().fitTo(other.facts.log());
  }
}
