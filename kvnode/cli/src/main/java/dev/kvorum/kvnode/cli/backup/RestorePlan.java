package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.HashRangeCoverage;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.text.TimeText;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Says from which backup each hash of a keyspace is restored. One cut has all of them, and {@link
 * DiskChoice} chooses among salvaged disks. A leaderless keyspace has no common log, so its keys
 * come from all disks: see {@link SalvagedKeys}.
 *
 * @param keyspace has the settings to restore
 * @param parts in the order of their hashes; those of leaderless replicas overlap
 * @param gaps the hashes that no backup has
 * @param newerBackup a regular backup with writes that the salvaged disks lack
 */
record RestorePlan(
    CutKeyspace keyspace,
    List<KeyspaceChain> sources,
    List<Part> parts,
    List<HashRange> gaps,
    Optional<Manifest> newerBackup)
    implements RestoreSource {

  record Part(KeyspaceChain source, CutShard shard) {
    String backup() {
      return source.manifest().id();
    }

    String describe() {
      return backup() + ": " + RestorePlan.describe(shard);
    }
  }

  /** Of a backup or an increment of a running cluster. */
  static RestorePlan ofCut(KeyspaceChain source) {
    CutKeyspace keyspace = source.contents().keyspace();
    return of(keyspace, List.of(source), partsOf(source));
  }

  /** All shards of a source. */
  static List<Part> partsOf(KeyspaceChain source) {
    return source.contents().keyspace().shards().stream()
        .map(shard -> new Part(source, shard))
        .toList();
  }

  static RestorePlan of(CutKeyspace keyspace, List<KeyspaceChain> sources, List<Part> parts) {
    var coverage = new HashRangeCoverage();
    parts.forEach(part -> coverage.claim(part.shard().range()));
    return new RestorePlan(keyspace, sources, parts, coverage.gaps(), Optional.empty());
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

  @Override
  public boolean isLive() {
    return false;
  }

  @Override
  public void read(BackupReader.RowSink sink) throws IOException, DamagedBackupException {
    Optional<SalvagedKeys> keys = salvagedKeys();
    if (keys.isPresent()) {
      keys.get().read(sink);
      return;
    }
    var transactions = new SalvagedTransactions(this);
    for (KeyspaceChain source : needed()) {
      Predicate<BackupRow> isTaken = rowsOf(source).and(row -> !transactions.replaces(row));
      source.read(rows -> sink.accept(rows.stream().filter(isTaken).toList()));
    }
    for (BackupRow row : transactions.committedRows()) {
      sink.accept(List.of(row));
    }
  }

  List<String> ids() {
    return sources.stream().map(source -> source.manifest().id()).toList();
  }

  /** An estimate for several salvaged disks, and too many if they have leaderless replicas. */
  long rows() {
    return needed().stream().mapToLong(source -> Math.round(source.rows() * shareOf(source))).sum();
  }

  /** The share of a source's hashes that is restored. */
  private double shareOf(KeyspaceChain source) {
    double all = hashesOf(partsOf(source), source);
    return all == 0 ? 1 : hashesOf(parts, source) / all;
  }

  private static long hashesOf(List<Part> some, KeyspaceChain source) {
    return some.stream()
        .filter(part -> part.source() == source)
        .mapToLong(part -> part.shard().range().size())
        .sum();
  }

  @Override
  public LongFunction<ByteProgress> progress() {
    long rows = rows();
    long bytes =
        needed().stream().mapToLong(source -> Math.round(source.bytes() * shareOf(source))).sum();
    return done -> ByteProgress.ofShare(done, rows, bytes);
  }

  @Override
  public long atMillis() {
    return sources.stream().mapToLong(source -> source.manifest().atMillis()).max().orElseThrow();
  }

  @Override
  public long highestVersion() {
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
    return parts.stream().map(part -> keyspace.name() + " from " + part.describe()).toList();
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
                : "last write at " + TimeText.date(shard.stampMillis()) + " or later");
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
