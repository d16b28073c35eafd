package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress.Kind;
import dev.kvorum.kvnode.text.ProgressText;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Some copies as people see them: all snapshots that one node gets, or all that a resharding, a
 * backup or a restore copies in one keyspace. The figures of a resharding are those of the node
 * that has most to go.
 *
 * @param keyspace empty for meta, and for a rebuild
 * @param millisLeft 0 if it is unknown
 */
public record CopySummary(
    Kind kind,
    String keyspace,
    List<Long> shards,
    List<Long> nodes,
    ByteProgress bytes,
    long millisLeft) {

  public static List<CopySummary> allOf(ClusterState state, Optional<ObservedCluster> observed) {
    Map<List<?>, List<CopyReport>> groups =
        observed.stream()
            .flatMap(seen -> seen.copies().stream())
            .filter(report -> !report.copy().kind().isOfSnapshot())
            .filter(report -> state.shard(report.copy().shard()).isPresent())
            .collect(
                Collectors.groupingBy(
                    report -> group(report, state), LinkedHashMap::new, Collectors.toList()));
    return groups.values().stream()
        .map(reports -> of(reports, state))
        .filter(summary -> summary.bytes().totalBytes() > 0)
        .flatMap(summary -> summary.withAwaitedReplicas(state, observed.orElseThrow()).stream())
        .toList();
  }

  /** Of the copies of one shard that match; they must be of one kind. */
  public static Optional<CopySummary> ofShard(
      long shard,
      Predicate<CopyReport> isMeant,
      ClusterState state,
      Optional<ObservedCluster> observed) {
    List<CopyReport> reports =
        observed.stream()
            .flatMap(seen -> seen.copies().stream())
            .filter(report -> report.copy().shard() == shard && isMeant.test(report))
            .toList();
    return reports.isEmpty() ? Optional.empty() : Optional.of(of(reports, state));
  }

  private static CopySummary of(List<CopyReport> all, ClusterState state) {
    Kind kind = kind(all.getFirst(), state);
    List<CopyReport> reports =
        switch (kind) {
          case RESHARDING -> ofSlowestNode(all);
          case RESTORE -> // each node that it has used reports all of it
              List.of(
                  Collections.max(
                      all, Comparator.comparingLong(each -> each.copy().bytes().doneBytes())));
          case SNAPSHOT, INSTALLATION, REBUILD, BACKUP, RESTORE_CHECK -> all;
        };
    return new CopySummary(
        kind,
        kind == Kind.REBUILD ? "" : keyspace(all.getFirst(), state),
        all.stream().map(report -> report.copy().shard()).distinct().sorted().toList(),
        reports.stream().map(CopyReport::node).distinct().sorted().toList(),
        sum(reports),
        reports.stream().mapToLong(CopyReport::millisLeft).max().orElse(0));
  }

  /**
   * A node reports only the snapshots that have begun. The others will take as long for a byte.
   * Empty for a rebuild that is complete, which its node can't tell from a pause.
   */
  private Optional<CopySummary> withAwaitedReplicas(ClusterState state, ObservedCluster observed) {
    if (kind != Kind.REBUILD) {
      return Optional.of(this);
    }
    Map<Long, Long> awaited = new AwaitedReplicas(state, observed).bytesByShard(nodes.getFirst());
    if (awaited.isEmpty() && bytes.leftBytes() == 0) {
      return Optional.empty();
    }
    shards.forEach(awaited::remove);
    ByteProgress all =
        bytes.plus(new ByteProgress(0, awaited.values().stream().mapToLong(Long::longValue).sum()));
    return Optional.of(
        new CopySummary(
            kind,
            keyspace,
            Stream.concat(shards.stream(), awaited.keySet().stream()).sorted().toList(),
            nodes,
            all,
            (long) ((double) millisLeft * all.leftBytes() / Math.max(1, bytes.leftBytes()))));
  }

  /** As {@code 1.2 GiB done, 2.5 GiB to go, about 3 min left}. */
  public String figures() {
    return ProgressText.of(bytes.doneBytes(), bytes.leftBytes(), millisLeft);
  }

  /** What happens, with the figures; without a capital and a full stop. */
  public String text(ClusterState state) {
    String node = state.node(nodes.getFirst()).map(NodeInfo::label).orElse("a node");
    String loader =
        state.keyspace(keyspace).filter(found -> found.standby().isWaiting()).isPresent()
            ? "the copier of a standby"
            : "a restore";
    String what =
        switch (kind) {
          case SNAPSHOT -> "the new replica receives its snapshot (step 1 of 2)";
          case INSTALLATION ->
              "the new replica %s its snapshot (step 2 of 2)"
                  .formatted(bytes.doneBytes() == 0 ? "waits to install" : "installs");
          case REBUILD ->
              shards.size() == 1
                  ? "%s copies shard %d from another node".formatted(node, shards.getFirst())
                  : "%s copies %d shards from other nodes".formatted(node, shards.size());
          case RESHARDING ->
              "the resharding of keyspace %s is still copying keys, most on %s"
                  .formatted(keyspace, node);
          case BACKUP -> "a backup reads keyspace " + keyspace;
          case RESTORE -> loader + " loads keyspace " + keyspace;
          case RESTORE_CHECK -> loader + " checks keyspace " + keyspace;
        };
    return what + ": " + figures();
  }

  /** A node can't tell the cut of a restore from that of a backup. */
  private static Kind kind(CopyReport report, ClusterState state) {
    boolean isRestoring =
        state.keyspace(keyspace(report, state)).filter(Keyspace::takesRows).isPresent();
    return report.copy().kind() == Kind.BACKUP && isRestoring
        ? Kind.RESTORE_CHECK
        : report.copy().kind();
  }

  private static List<?> group(CopyReport report, ClusterState state) {
    Kind kind = report.copy().kind();
    return List.of(kind, kind == Kind.REBUILD ? report.node() : keyspace(report, state));
  }

  private static String keyspace(CopyReport report, ClusterState state) {
    return state.shard(report.copy().shard()).map(ShardDescriptor::keyspace).orElse("");
  }

  private static List<CopyReport> ofSlowestNode(List<CopyReport> all) {
    return all.stream().collect(Collectors.groupingBy(CopyReport::node)).values().stream()
        .max(Comparator.comparingLong(some -> sum(some).leftBytes()))
        .orElseThrow();
  }

  private static ByteProgress sum(List<CopyReport> reports) {
    return reports.stream()
        .map(report -> report.copy().bytes())
        .reduce(ByteProgress.NONE, ByteProgress::plus);
  }
}
