package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.KeyspaceChoice;
import dev.kvorum.kvnode.backup.ReplicaPager;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.backup.SalvageEvidence;
import dev.kvorum.kvnode.backup.SalvagedMap;
import dev.kvorum.kvnode.backup.SalvagedMap.KeyspaceState;
import dev.kvorum.kvnode.backup.SalvagedReplica;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.log.DataDirectoryCopy;
import dev.kvorum.kvnode.log.DataDirectoryException;
import dev.kvorum.kvnode.log.WalDamagedException;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.text.PrintableText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The keys that the disk of one stopped node has, for a cluster that has lost its majority. All
 * work is done on a copy. Unlike a cut of a running cluster, its shards are not of one moment.
 */
public final class SalvagedDisk implements CutSource {

  /** Replicas log elections, which mean nothing here. Held, as a level is lost with its logger. */
  private static final Logger OWN_LOG = Logger.getLogger("dev.kvorum");

  private final Path copy;
  private final OfflineReplicas replicas;

  /** Of the Raft keyspaces, by their ids. */
  private final Map<String, SalvagedShards> shards = new HashMap<>();

  /** Of the leaderless replicas, by the id of their shard. */
  private final Map<String, ReplicaPager> pagers = new HashMap<>();

  private final SalvagedMap map;
  private final Cut cut;

  /**
   * @param report gets lines for the user
   * @throws IOException also where the disk can't be used; the message says why
   */
  public static SalvagedDisk open(Path data, Path scratch, Consumer<String> report)
      throws IOException {
    OWN_LOG.setLevel(Level.SEVERE);
    try {
      report.accept("copying %s to %s".formatted(data, scratch));
      Path copy = DataDirectoryCopy.make(data, scratch);
      try {
        long stoppedMillis = stoppedMillis(data);
        if (stoppedMillis > 0) {
          report.accept(
              "applying its log, which was last written at "
                  + Instant.ofEpochMilli(stoppedMillis).truncatedTo(ChronoUnit.SECONDS));
        }
        return new SalvagedDisk(copy, stoppedMillis, report);
      } catch (IOException | RuntimeException e) {
        Directories.delete(copy);
        throw e;
      }
    } catch (DataDirectoryException
        | WalDamagedException
        | EngineException
        | IllegalStateException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private SalvagedDisk(Path copy, long stoppedMillis, Consumer<String> report) throws IOException {
    this.copy = copy;
    replicas = new OfflineReplicas(copy, report);
    for (long shard : replicas.applyAll()) {
      report.accept(
          "shard %d: the end of its log needs a replica that this disk lacks, and is left out"
              .formatted(shard));
    }
    for (long shard : replicas.unknownShards()) {
      report.accept("shard %d: the map on this disk lacks it, so it is left out".formatted(shard));
    }
    for (NodeHealth.DamagedReplica damaged : replicas.damagedAndDropped()) {
      report.accept(
          "shard %d: its replica was dropped, and is left out because it is damaged: %s"
              .formatted(damaged.shard(), damaged.cause()));
    }
    var known = new KeyspacesOnDisk(replicas);
    map = known.map(report);
    KeyspaceChoice choice = KeyspaceChoice.of(List.of(map));
    List<CutKeyspace> keyspaces = new ArrayList<>();
    for (KeyspaceState serving : choice.serving().values()) {
      keyspaces.add(
          read(known.keyspace(serving.id()), stoppedMillis, report).named(serving.name()));
    }
    // Another disk may show that such a keyspace was opened later.
    for (KeyspaceState other : choice.others()) {
      Keyspace keyspace = known.keyspace(other.id());
      boolean mayLackRows = keyspace.isLeaderless() && other.phase() == SalvagedMap.Phase.NEW;
      if (!mayLackRows) {
        keyspaces.add(read(keyspace, stoppedMillis, _ -> {}).named(other.nameWhenSetAside()));
      }
    }
    cut =
        new Cut(
            "",
            replicas.state().clusterId().toString(),
            System.currentTimeMillis(),
            0,
            keyspaces,
            choice.leftOut());
  }

  private CutKeyspace read(Keyspace keyspace, long stoppedMillis, Consumer<String> report) {
    if (keyspace.isLeaderless()) {
      return CutKeyspace.of(keyspace, leaderlessShards(keyspace, report));
    }
    var chosen = new SalvagedShards(keyspace, replicas, stoppedMillis);
    shards.put(Long.toString(keyspace.id()), chosen);
    for (byte[] key : chosen.undecidedKeys()) {
      report.accept(
          "keyspace %s: key %s keeps its old value, unless another disk has the decision of its transaction"
              .formatted(
                  keyspace.plainName(),
                  PrintableText.escaped(new String(key, StandardCharsets.UTF_8))));
    }
    return CutKeyspace.of(
        keyspace.standby().isWaiting() ? keyspace.withSettingsOfSource() : keyspace,
        chosen.shards());
  }

  /** When the node last wrote to its log, by the wall clock; 0 if it has no log. */
  private static long stoppedMillis(Path data) throws IOException {
    long newest = 0;
    if (Files.notExists(data.resolve("wal"))) {
      return newest;
    }
    try (DirectoryStream<Path> segments = Files.newDirectoryStream(data.resolve("wal"), "*.seg")) {
      for (Path segment : segments) {
        newest = Math.max(newest, Files.getLastModifiedTime(segment).toMillis());
      }
    }
    return newest;
  }

  private List<CutShard> leaderlessShards(Keyspace keyspace, Consumer<String> report) {
    List<CutShard> shards = new ArrayList<>();
    for (ReplicaPager pager : replicas.pagersOf(keyspace, report)) {
      shards.add(pager.replica().shard());
      pagers.put(shards.getLast().id(), pager);
    }
    return shards;
  }

  @Override
  public Cut cut() {
    return cut;
  }

  @Override
  public boolean isOfAllKeyspaces() {
    return true;
  }

  @Override
  public RowPage page(CutShard shard, int number, int bytesMax) {
    ReplicaPager pager = pagers.get(shard.id());
    return pager != null
        ? pager.next(bytesMax)
        : shards.values().stream()
            .flatMap(each -> each.page(shard, number, bytesMax).stream())
            .findFirst()
            .orElseThrow();
  }

  @Override
  public SalvageEvidence evidence(CutKeyspace keyspace) {
    SalvagedShards chosen = shards.get(keyspace.id());
    return chosen == null ? SalvageEvidence.NONE : chosen.evidence();
  }

  @Override
  public SalvagedMap map() {
    return map;
  }

  @Override
  public List<SalvagedReplica> replicas(CutKeyspace keyspace) {
    return keyspace.shards().stream()
        .map(shard -> Objects.requireNonNull(pagers.get(shard.id())).replica())
        .toList();
  }

  @Override
  public void close() {
    try {
      shards.values().forEach(SalvagedShards::close);
      replicas.close();
      Directories.delete(copy);
    } catch (IOException e) {
      throw new UncheckedIOException("the copy in " + copy + " can't be deleted", e);
    }
  }
}
