package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.ChooseSurvivors;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.Recoveries;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.Survivor;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * From which survivors the lost shards of a keyspace go on, or would.
 *
 * @param parts tile the lost shards, in the order of their hashes
 * @param refused the survivors that can't be used, and the suspects that needn't be
 * @param isFinal whether all shards are fenced and no survivor changes any more. Until then the
 *     plan is a forecast
 */
public record RecoveryPlan(List<Part> parts, List<Candidate> refused, boolean isFinal) {

  /** A survivor with what its node says of it. */
  public record Candidate(Survivor survivor, SurvivorReport report) {
    /** A replica that has applied nothing since its start is taken to have its shard's range. */
    public HashRange range() {
      return report.range().orElse(survivor.range());
    }

    public boolean isUsable() {
      return switch (report.condition()) {
        case CHANGING -> report.end().position().index() > 0;
        case COMPLETE -> true;
        case STUCK, DAMAGED, LOG_DAMAGED, INCOMPLETE, ABSENT, SILENT -> false;
      };
    }
  }

  /**
   * Some hashes of a lost shard.
   *
   * @param source empty if they go on without keys
   * @param fill how far the successor is
   */
  public record Part(
      ShardLoss.Lost lost, HashRange range, Optional<Candidate> source, FillReport fill) {

    /** The share of its survivor's bytes that is in its range, about. */
    public long bytes() {
      return source
          .map(from -> (long) ((double) from.report().bytes() * range.size() / from.range().size()))
          .orElse(0L);
    }
  }

  /**
   * @param fills the reports of successors, by the id of the shard that they replace
   */
  static RecoveryPlan of(
      ClusterState state, ShardLoss loss, List<Candidate> candidates, Map<Long, FillReport> fills) {
    List<CopyChoice.Piece<Candidate>> pieces = SurvivorChoice.of(candidates);
    List<HashRange> gaps = gapsBetween(pieces);
    List<Part> parts = new ArrayList<>();
    for (ShardLoss.Lost lost : loss.shards()) {
      ShardDescriptor shard = lost.shard();
      Optional<Candidate> source =
          state.recoveries().sourceOf(shard).flatMap(from -> candidateOf(from, candidates));
      // A survivor may be damaged after it was chosen. Until a fill begins, it is chosen anew then.
      boolean keepsChoice =
          lost.phase() == ShardPhase.REPLACING || source.filter(Candidate::isUsable).isPresent();
      if (lost.isStalled() || !keepsChoice) {
        parts.addAll(partsOf(lost, pieces, gaps));
      } else {
        parts.add(
            new Part(lost, shard.range(), source, fills.getOrDefault(shard.id(), FillReport.NONE)));
      }
    }
    List<Candidate> taken = parts.stream().flatMap(part -> part.source().stream()).toList();
    return new RecoveryPlan(
        parts,
        candidates.stream().filter(each -> !taken.contains(each) && isRefused(each)).toList(),
        loss.shards().stream().allMatch(lost -> lost.shard().phase().isFenced())
            && candidates.stream().noneMatch(each -> mayChange(state, each)));
  }

  private static List<HashRange> gapsBetween(List<CopyChoice.Piece<Candidate>> pieces) {
    var coverage = new HashRangeCoverage();
    pieces.forEach(piece -> coverage.claim(piece.range()));
    return coverage.gaps();
  }

  private static List<Part> partsOf(
      ShardLoss.Lost lost, List<CopyChoice.Piece<Candidate>> pieces, List<HashRange> gaps) {
    List<Part> parts = new ArrayList<>();
    BiConsumer<HashRange, Optional<Candidate>> add =
        (range, source) ->
            range
                .intersect(lost.shard().range())
                .ifPresent(own -> parts.add(new Part(lost, own, source, FillReport.NONE)));
    pieces.forEach(piece -> add.accept(piece.range(), Optional.of(piece.copy())));
    gaps.forEach(gap -> add.accept(gap, Optional.empty()));
    parts.sort(Comparator.comparingLong(part -> part.range().from()));
    return parts;
  }

  private static Optional<Candidate> candidateOf(
      Recoveries.Source source, List<Candidate> candidates) {
    return candidates.stream()
        .filter(each -> each.survivor().replica() == source.replica())
        .findFirst();
  }

  private static boolean isRefused(Candidate candidate) {
    return switch (candidate.report().condition()) {
      case CHANGING, COMPLETE -> candidate.survivor().suspect();
      case ABSENT -> false;
      case STUCK, DAMAGED, LOG_DAMAGED, INCOMPLETE, SILENT -> true;
    };
  }

  private static boolean mayChange(ClusterState state, Candidate candidate) {
    SurvivorReport.Condition condition = candidate.report().condition();
    return condition == SurvivorReport.Condition.CHANGING
        || condition == SurvivorReport.Condition.SILENT
            && !state.isDead(candidate.survivor().node());
  }

  /** The command that records a final plan. */
  public ChooseSurvivors command(Keyspace keyspace) {
    return new ChooseSurvivors(
        keyspace.id(),
        parts.stream()
            .filter(part -> part.lost().shard().phase() == ShardPhase.LOST)
            .flatMap(part -> part.source().map(from -> choice(part.range(), from)).stream())
            .toList());
  }

  private static ChooseSurvivors.Choice choice(HashRange range, Candidate from) {
    return new ChooseSurvivors.Choice(
        range, from.survivor().replica(), from.report().end().position().index());
  }
}
