package dev.kvorum.kvnode.compare;

import static java.util.stream.Collectors.groupingBy;

import dev.kvorum.kvnode.compare.ComparisonReply.Page;
import dev.kvorum.kvnode.compare.ComparisonReply.Pair;
import dev.kvorum.kvnode.meta.shards.DifferingKey;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Judges the answers of a shard's voters page by page, and collects suspects and keys. */
final class Findings {
  private final ShardDescriptor shard;
  private final List<Placement> readable;
  private final Set<Placement> suspects = new HashSet<>();
  private final Set<DifferingKey> keys = new LinkedHashSet<>();

  Findings(ShardDescriptor shard) {
    this.shard = shard;
    readable = new ArrayList<>(shard.voters());
  }

  /** The voters that are asked for the next page: a suspect may be right about that one. */
  List<Placement> readable() {
    return List.copyOf(readable);
  }

  List<Placement> suspects() {
    return shard.voters().stream().filter(suspects::contains).toList();
  }

  List<DifferingKey> keys() {
    return keys.stream().limit(ShardComparison.KEYS_MAX).toList();
  }

  void unreadable(Placement voter) {
    readable.remove(voter);
    suspects.add(voter);
  }

  /** Whether these pages differ, and more keys are wanted. */
  boolean wantsPairs(Map<Placement, Page> pages) {
    return keys.size() < ShardComparison.KEYS_MAX && agreeing(pages).size() > 1;
  }

  /**
   * Takes the pages of all readable voters.
   *
   * @return the key at which the next page begins; empty after the last, or if all are suspects
   */
  Optional<byte[]> judge(Map<Placement, Page> pages) {
    Collection<List<Placement>> groups = agreeing(pages);
    List<Placement> sound =
        groups.stream()
            .filter(group -> groups.size() == 1 || isMajority(group))
            .findFirst()
            .orElse(List.of());
    pages.keySet().stream().filter(voter -> !sound.contains(voter)).forEach(suspects::add);
    return sound.stream().findFirst().map(pages::get).map(Page::next).filter(key -> key.length > 0);
  }

  /** An earlier suspect outvotes nobody: it may have passed its damage on in a snapshot. */
  private boolean isMajority(List<Placement> group) {
    return group.stream().filter(voter -> !shard.isSuspect(voter.node())).count()
        >= shard.majority();
  }

  /** Names the pairs that not all voters have, as far as the pages of all reach. */
  void nameKeys(Collection<Page> pages, List<List<Pair>> listings) {
    Optional<byte[]> last =
        pages.stream().map(Page::next).filter(key -> key.length > 0).min(Arrays::compareUnsigned);
    List<Set<Long>> hashes =
        listings.stream()
            .map(pairs -> pairs.stream().map(Pair::hash).collect(Collectors.toSet()))
            .toList();
    listings.stream()
        .flatMap(List::stream)
        .filter(pair -> last.isEmpty() || Arrays.compareUnsigned(pair.key(), last.get()) <= 0)
        .filter(pair -> !hashes.stream().allMatch(each -> each.contains(pair.hash())))
        .sorted(Comparator.comparing(Pair::key, Arrays::compareUnsigned))
        .forEach(pair -> keys.add(RowKind.describe(pair.key())));
  }

  private static Collection<List<Placement>> agreeing(Map<Placement, Page> pages) {
    return pages.entrySet().stream()
        .collect(
            groupingBy(
                page -> ByteBuffer.wrap(page.getValue().checksum()),
                Collectors.mapping(Map.Entry::getKey, Collectors.toList())))
        .values();
  }
}
