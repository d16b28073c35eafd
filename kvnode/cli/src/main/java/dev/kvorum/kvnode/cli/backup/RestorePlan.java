package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.HashRangeCoverage;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.meta.PartitionKey;
import dev.kvorum.kvnode.shard.machine.BackupRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Says from which backup each hash of a keyspace is restored. One cut has all of them. Among
 * salvaged disks, each shard comes from the log with the highest last term, and then the highest
 * index: as in an election, that one has all committed entries that any of them has. A leaderless
 * keyspace has no such log, and its keys come from all disks: see {@link SalvagedKeys}.
 *
 * @param keyspace has the settings to restore
 * @param parts in the order of their hashes
 * @param gaps the hashes that no backup has
 * @param newerBackup a regular backup with writes that the salvaged disks lack
 */
record RestorePlan(
    CutKeyspace keyspace,
    List<KeyspaceChain> sources,
    List<Part> parts,
    List<HashRange> gaps,
    Optional<Manifest> newerBackup) {

  private static final Comparator<CutShard> BY_LOG =
      Comparator.comparingLong(CutShard::term).thenComparingLong(CutShard::index);

  record Part(KeyspaceChain source, CutShard shard) {}

  static RestorePlan of(List<KeyspaceChain> sources) {
    checkOneKeyspace(sources);
    List<Part> copies =
        sources.stream()
            .flatMap(
                source ->
                    source.contents().keyspace().shards().stream()
                        .map(shard -> new Part(source, shard)))
            .toList();
    // A log that is behind still counts for hashes that its shard has split off since, if no disk
    // has the child.
    Comparator<Part> order =
        Comparator.<Part, Boolean>comparing(copy -> hasOlderLog(copy.shard(), copies))
            .thenComparing(Part::shard, HashRangeCoverage.NEWEST_FIRST);
    var coverage = new HashRangeCoverage();
    List<Part> parts = new ArrayList<>();
    for (Part copy : copies.stream().sorted(order).toList()) {
      coverage
          .claim(copy.shard().range())
          .forEach(range -> parts.add(new Part(copy.source(), copy.shard().within(range))));
    }
    parts.sort(Comparator.comparingLong(part -> part.shard().from()));
    return new RestorePlan(
        sources.getFirst().contents().keyspace(),
        sources,
        parts,
        coverage.gaps(),
        Optional.empty());
  }

  private static boolean hasOlderLog(CutShard shard, List<Part> copies) {
    return copies.stream()
        .anyMatch(
            other ->
                other.shard().id().equals(shard.id()) && BY_LOG.compare(other.shard(), shard) > 0);
  }

  private static void checkOneKeyspace(List<KeyspaceChain> sources) {
    if (sources.size() > 1 && !sources.stream().allMatch(source -> source.manifest().isSalvage())) {
      throw CommandFailedException.usage(
          "only salvaged disks are restored together", "Name one backup: it has all keys.");
    }
    if (sources.stream().map(source -> source.manifest().cluster()).distinct().count() > 1) {
      throw CommandFailedException.usage(
          "these backups are of different clusters", "Restore them one by one, with --as.");
    }
    Map<Long, List<String>> byKeyspace =
        sources.stream()
            .collect(
                Collectors.groupingBy(
                    source -> Long.valueOf(source.contents().keyspace().id()),
                    TreeMap::new,
                    Collectors.mapping(source -> source.manifest().id(), Collectors.toList())));
    if (byKeyspace.size() > 1) {
      throw CommandFailedException.usage(
          "the keyspace was replaced, and only some of these disks have the new one",
          "Name the backups of one keyspace. By its id, the oldest first: " + byKeyspace);
    }
  }

  RestorePlan with(CutKeyspace otherSettings) {
    return new RestorePlan(otherSettings, sources, parts, gaps, newerBackup);
  }

  RestorePlan withNewerBackup(Optional<Manifest> newer) {
    return new RestorePlan(keyspace, sources, parts, gaps, newer);
  }

  /** Present for a leaderless keyspace on salvaged disks. */
  Optional<SalvagedKeys> salvagedKeys() {
    return keyspace.isLeaderless() && sources.getFirst().manifest().isSalvage()
        ? Optional.of(new SalvagedKeys(sources))
        : Optional.empty();
  }

  /** Gives each key that is restored once. */
  void read(BackupReader.RowSink sink) throws IOException, DamagedBackupException {
    Optional<SalvagedKeys> keys = salvagedKeys();
    if (keys.isPresent()) {
      keys.get().read(sink);
      return;
    }
    for (KeyspaceChain source : needed()) {
      Predicate<BackupRow> isTaken = rowsOf(source);
      source.read(rows -> sink.accept(rows.stream().filter(isTaken).toList()));
    }
  }

  List<String> ids() {
    return sources.stream().map(source -> source.manifest().id()).toList();
  }

  /** Too many where salvaged disks have the same shards. */
  long rows() {
    return needed().stream().mapToLong(KeyspaceChain::rows).sum();
  }

  /** The progress after so many rows. */
  LongFunction<ByteProgress> progress() {
    long rows = rows();
    long bytes = needed().stream().mapToLong(KeyspaceChain::bytes).sum();
    return done -> ByteProgress.ofShare(done, rows, bytes);
  }

  long atMillis() {
    return sources.stream().mapToLong(source -> source.manifest().atMillis()).max().orElseThrow();
  }

  long highestVersion() {
    return sources.stream()
        .mapToLong(source -> source.contents().highestVersion())
        .max()
        .orElseThrow();
  }

  /** Whether a backup of the same cluster has later writes of some hashes than this plan. */
  boolean isBehind(CutKeyspace other) {
    Optional<Long> highest = salvagedKeys().map(SalvagedKeys::highestVersion);
    if (highest.isPresent()) { // a backup has one version for all shards of a leaderless keyspace
      return other.shards().stream().anyMatch(shard -> shard.version() > highest.get());
    }
    return parts.stream()
        .map(Part::shard)
        .anyMatch(
            own ->
                other.shards().stream()
                    .filter(shard -> shard.from() < own.to() && own.from() < shard.to())
                    .anyMatch(shard -> shard.version() > own.version()));
  }

  /** The sources that are read. */
  List<KeyspaceChain> needed() {
    if (salvagedKeys().isPresent()) {
      return sources;
    }
    return sources.stream()
        .filter(source -> parts.stream().anyMatch(part -> part.source() == source))
        .toList();
  }

  /** Selects the rows that are taken from a source. */
  Predicate<BackupRow> rowsOf(KeyspaceChain source) {
    var ranges = new TreeMap<Long, HashRange>();
    parts.stream()
        .filter(part -> part.source() == source)
        .forEach(part -> ranges.put(part.shard().from(), part.shard().range()));
    return row -> {
      int hash = PartitionKey.hash(row.key());
      Map.Entry<Long, HashRange> below = ranges.floorEntry(Integer.toUnsignedLong(hash));
      return below != null && below.getValue().contains(hash);
    };
  }

  /** A line for each salvaged shard. */
  List<String> describeSalvage() {
    return salvagedKeys().map(SalvagedKeys::describe).orElseGet(this::describeParts);
  }

  private List<String> describeParts() {
    return parts.stream()
        .filter(part -> part.source().manifest().isSalvage())
        .map(part -> part.source().manifest().id() + ": " + describe(part.shard()))
        .toList();
  }

  static String describe(CutShard shard) {
    return "shard %s, hashes %s, term %d, index %d, %s"
        .formatted(
            shard.id(),
            describe(shard.range()),
            shard.term(),
            shard.index(),
            shard.stampMillis() == 0
                ? "no write"
                : "last write at " + BackupSummary.time(shard.stampMillis()) + " or later");
  }

  String describeGaps() {
    double share = gaps.stream().mapToLong(HashRange::size).sum() * 100.0 / HashRange.END;
    return String.format(
        Locale.ROOT,
        "the hashes %s, about %.1f %% of the keys",
        gaps.stream().map(RestorePlan::describe).collect(Collectors.joining(", ")),
        share);
  }

  static String describe(HashRange range) {
    return "%08x-%08x".formatted(range.from(), range.to() - 1);
  }
}
