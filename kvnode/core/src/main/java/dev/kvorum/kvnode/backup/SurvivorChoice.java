package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.backup.RecoveryPlan.Candidate;
import dev.kvorum.kvnode.backup.ShardCopy.CommittedVersion;
import dev.kvorum.kvnode.raft.LogPosition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Applies {@link CopyChoice} to the survivors of a keyspace. Pure. */
public final class SurvivorChoice {

  private SurvivorChoice() {}

  /** A suspect gets only the hashes that no other survivor has. */
  static List<CopyChoice.Piece<Candidate>> of(List<Candidate> candidates) {
    List<Candidate> usable =
        candidates.stream()
            .filter(Candidate::isUsable)
            .sorted(Comparator.comparingLong(each -> -each.survivor().replica()))
            .toList();
    Map<Candidate, ShardCopy> copies =
        usable.stream()
            .collect(
                Collectors.toMap(
                    Function.identity(), each -> copyOf(each, candidates), (a, _) -> a));
    var choice = new CopyChoice<Candidate>(copies::get);
    return choice.pieces(
        usable,
        rivals -> {
          List<Candidate> sound =
              rivals.stream().filter(each -> !each.survivor().suspect()).toList();
          return choice.newest(sound.isEmpty() ? rivals : sound);
        });
  }

  /**
   * A survivor has applied its uncommitted entries, so only the other survivors can tell which of
   * its versions are committed.
   *
   * @param all the survivors of its keyspace that are known
   */
  public static ShardCopy copyOf(Candidate survivor, List<Candidate> all) {
    Candidate owner = parentOfUnprovenChild(survivor, all).orElse(survivor);
    long version = survivor.report().version();
    return new ShardCopy(
        owner.survivor().shard(),
        survivor.range(),
        LogOutline.endingAt(owner.report().end().position()),
        version,
        owner.equals(survivor) && mayTrustVersion(survivor, all)
            ? CommittedVersion.exactly(version)
            : CommittedVersion.atMost(version));
  }

  /**
   * A child without an entry of its own may come from a split that was never committed. Its keys
   * are then those of a deposed leader, so they count as a copy of the parent on the same node.
   */
  private static Optional<Candidate> parentOfUnprovenChild(Candidate child, List<Candidate> all) {
    return all.stream()
        .filter(Candidate::isUsable)
        .filter(_ -> child.report().end().position().equals(LogPosition.FOUNDING))
        .filter(other -> other.survivor().node() == child.survivor().node())
        .filter(other -> other.survivor().shard() < child.survivor().shard())
        .filter(other -> other.range().to() == child.range().from())
        .findFirst();
  }

  /**
   * Whether the survivor was the last to have its hashes. Then uncommitted versions do no harm:
   * only a successor can have newer keys, and its versions are higher still. That holds if no
   * younger shard has some of these hashes, apart from a donor that the survivor has absorbed.
   */
  private static boolean mayTrustVersion(Candidate survivor, List<Candidate> all) {
    List<Candidate> younger =
        all.stream()
            .filter(other -> other.survivor().shard() > survivor.survivor().shard())
            .filter(other -> other.range().intersect(survivor.range()).isPresent())
            .toList();
    // A receiver has its donor beside it. A parent that has missed the split has not.
    boolean mayHaveAbsorbed =
        younger.stream()
            .anyMatch(
                other ->
                    other.survivor().node() == survivor.survivor().node()
                        && other.report().condition() != SurvivorReport.Condition.ABSENT);
    return (mayHaveAbsorbed || survivor.range().to() <= survivor.survivor().range().to())
        && younger.stream()
            .filter(Candidate::isUsable)
            .allMatch(other -> isFrozen(other.survivor().shard(), all));
  }

  private static boolean isFrozen(long shard, List<Candidate> all) {
    return all.stream()
        .anyMatch(each -> each.survivor().shard() == shard && each.report().isFrozen());
  }
}
