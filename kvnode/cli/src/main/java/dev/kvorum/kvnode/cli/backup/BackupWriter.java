package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.SalvagedReplica;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes the rows of a cut as parts, and the manifest last (safety rule B4).
 *
 * @param whenStored gets each part that the target has taken
 */
record BackupWriter(
    BackupFolder folder, int partBytes, Consumer<Manifest.Part> whenStored, PrintStream err) {

  static final int PART_BYTES = 16 << 20;

  /** The restore of a leaderless keyspace holds a part of each salvaged disk at the same time. */
  private static final int SALVAGED_PART_BYTES = 2 << 20;

  /**
   * After a failure or a signal it deletes what it has written, as the target may be full.
   *
   * @param kind a {@link Manifest#source}
   * @param chains of the keyspaces whose rows are changes, by name; without these rows
   */
  Manifest write(CutSource source, String kind, String version, Map<String, Manifest.Chain> chains)
      throws IOException {
    var unfinished = new UnfinishedBackup(folder, err);
    try {
      Cut cut = source.cut();
      List<Manifest.Contents> keyspaces = new ArrayList<>();
      List<Manifest.Contents> setAside = new ArrayList<>();
      for (CutKeyspace keyspace : cut.keyspaces()) {
        Manifest.Chain chain = chains.getOrDefault(keyspace.name(), Manifest.Chain.WHOLE);
        if (kind.equals(Manifest.SALVAGE) && !Keyspace.isName(keyspace.name())) {
          writeSetAside(keyspace, source, unfinished).ifPresent(setAside::add);
        } else {
          keyspaces.add(write(keyspace, source, kind, chain, unfinished));
        }
      }
      var manifest =
          new Manifest(
              format(cut, kind),
              folder.name().id(),
              kind,
              version,
              cut.cluster(),
              cut.atMillis(),
              cut.pauseMicros(),
              keyspaces,
              cut.leftOut(),
              source.isOfAllKeyspaces(),
              cut.keyspaceIds(),
              new Manifest.Disk(source.map(), setAside));
      folder.write(BackupFolder.MANIFEST, manifest.encode());
      return manifest;
    } catch (IOException | CommandFailedException e) {
      unfinished.delete();
      throw e;
    } finally {
      unfinished.close();
    }
  }

  /** Damage may be the very reason for a drop, and must not cost the other keyspaces. */
  private Optional<Manifest.Contents> writeSetAside(
      CutKeyspace keyspace, CutSource source, UnfinishedBackup unfinished) throws IOException {
    try {
      return Optional.of(
          write(keyspace, source, Manifest.SALVAGE, Manifest.Chain.WHOLE, unfinished));
    } catch (EngineException e) {
      e.throwUnlessDamage();
      err.println(
          "keyspace %s is not saved, because it is damaged: %s"
              .formatted(keyspace.name(), e.getMessage()));
      return Optional.empty();
    }
  }

  private int format(Cut cut, String kind) {
    if (cut.keyspaces().stream().anyMatch(keyspace -> isOfReplicas(keyspace, kind))) {
      return Manifest.LEADERLESS_SALVAGE_FORMAT;
    }
    return folder.name().isIncrement() ? Manifest.INCREMENT_FORMAT : Manifest.FORMAT;
  }

  /** Whether the rows are those of single leaderless replicas, and not read by quorum. */
  private static boolean isOfReplicas(CutKeyspace keyspace, String kind) {
    return keyspace.isLeaderless() && kind.equals(Manifest.SALVAGE);
  }

  private Manifest.Contents write(
      CutKeyspace keyspace,
      CutSource source,
      String kind,
      Manifest.Chain chain,
      UnfinishedBackup unfinished)
      throws IOException {
    boolean isOfReplicas = isOfReplicas(keyspace, kind);
    int bytes = isOfReplicas ? Math.min(partBytes, SALVAGED_PART_BYTES) : partBytes;
    var progress =
        new RowProgress(err, keyspace.name() + ": written")
            .with(() -> source.progress(keyspace.name()));
    try (var rows = new MergedRows(source, keyspace);
        var writer = new PartWriter(folder, keyspace.name(), bytes, whenStored)) {
      long highestVersion = 0;
      while (rows.hasNext()) {
        unfinished.throwIfInterrupted();
        BackupRow row = rows.next();
        writer.add(row);
        highestVersion = Math.max(highestVersion, row.version());
        progress.add(1);
      }
      List<SalvagedReplica> replicas = List.of();
      List<CutShard> shards = keyspace.shards();
      if (isOfReplicas) {
        replicas = source.replicas(keyspace);
        shards =
            replicas.stream()
                .filter(SalvagedReplica::standsForShard)
                .map(SalvagedReplica::shard)
                .toList();
      } else if (keyspace.isLeaderless()) {
        shards = List.of(CutShard.ofLeaderless(keyspace.id(), highestVersion));
      }
      long count = rows.sum().rows();
      return new Manifest.Contents(
          keyspace.with(shards),
          count,
          rows.sum().hex(),
          writer.finish(),
          chain.plus(count),
          replicas,
          source.evidence(keyspace));
    }
  }
}
