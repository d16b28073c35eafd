package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.HashRangeCoverage;
import dev.kvorum.kvnode.backup.KeyspaceSelection;
import dev.kvorum.kvnode.backup.ReplicaPager;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.backup.SalvagedReplica;
import dev.kvorum.kvnode.backup.ShardViewPager;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.log.DataDirectoryCopy;
import dev.kvorum.kvnode.log.DataDirectoryException;
import dev.kvorum.kvnode.log.WalDamagedException;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.ShardView;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
  private final Map<CutShard, ShardViewPager> views = new HashMap<>();

  /** Of the leaderless replicas, by the id of their shard. */
  private final Map<String, ReplicaPager> pagers = new HashMap<>();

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
    ClusterState state = replicas.state();
    KeyspaceSelection selection = KeyspaceSelection.ofSalvage(state);
    List<CutKeyspace> keyspaces =
        selection.taken().stream()
            .map(
                keyspace ->
                    CutKeyspace.of(
                        keyspace,
                        keyspace.isLeaderless()
                            ? leaderlessShards(keyspace, report)
                            : view(keyspace, stoppedMillis, report)))
            .toList();
    cut =
        new Cut(
            "",
            state.clusterId().toString(),
            System.currentTimeMillis(),
            0,
            keyspaces,
            selection.leftOut());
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

  /** Where two replicas have the same hashes, as in a merge, the one with the newer keys counts. */
  private List<CutShard> view(Keyspace keyspace, long stoppedMillis, Consumer<String> report) {
    Map<CutShard, RaftReplica> here = new LinkedHashMap<>();
    replicas
        .replicasOf(keyspace)
        .forEach(replica -> describe(replica).ifPresent(shard -> here.put(shard, replica)));
    var coverage = new HashRangeCoverage();
    List<CutShard> parts = new ArrayList<>();
    List<ShardView> taken = new ArrayList<>();
    for (CutShard shard : here.keySet().stream().sorted(HashRangeCoverage.NEWEST_FIRST).toList()) {
      for (HashRange range : coverage.claim(shard.range())) {
        StateMachine machine = Objects.requireNonNull(here.get(shard)).machine();
        ShardView view = ShardView.of(machine).orElseThrow();
        taken.add(view);
        views.put(
            shard.within(range),
            new ShardViewPager(
                view, new ShardView.Selection(range, dateAheadMillis(machine, stoppedMillis))));
        parts.add(shard.within(range));
      }
    }
    resolveLocks(keyspace, taken, report);
    return parts;
  }

  /**
   * The time of a shard may be years from the date (safety rule B8). If the shard has logged no
   * date, a key keeps at least the rest of its life from when the node has stopped.
   */
  private static long dateAheadMillis(StateMachine machine, long stoppedMillis) {
    return machine.dateAheadMillis().orElse(Math.max(0, stoppedMillis - machine.stampMillis()));
  }

  /** Prepared writes count if this disk has their commit. Those without a decision are left out. */
  private static void resolveLocks(
      Keyspace keyspace, List<ShardView> views, Consumer<String> report) {
    List<AttemptId> open = views.stream().flatMap(view -> view.openAttempts().stream()).toList();
    Map<AttemptId, Tickets> decided = new HashMap<>();
    views.forEach(view -> decided.putAll(view.decisionsOf(open)));
    for (ShardView view : views) {
      view.setCommits(decided);
      for (byte[] key : view.writtenKeys(attempt -> !decided.containsKey(attempt))) {
        report.accept(
            "keyspace %s: key %s keeps its old value, as this disk lacks the decision of its transaction"
                .formatted(
                    keyspace.name(),
                    PrintableText.escaped(new String(key, StandardCharsets.UTF_8))));
      }
    }
  }

  /** Empty for a replica that has no state yet, or may lack rows of its restore. */
  private Optional<CutShard> describe(RaftReplica replica) {
    return ShardView.of(replica.machine())
        .flatMap(
            view -> {
              try (view) {
                return view.state().settings().loading()
                    ? Optional.<CutShard>empty()
                    : Optional.of(CutShard.of(view, replicas.node(), replicas.position(replica)));
              }
            });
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
        : Objects.requireNonNull(views.get(shard)).read(number, bytesMax).orElseThrow();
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
      views.values().forEach(ShardViewPager::close);
      replicas.close();
      Directories.delete(copy);
    } catch (IOException e) {
      throw new UncheckedIOException("the copy in " + copy + " can't be deleted", e);
    }
  }
}
