package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.RestoreCommand;
import dev.kvorum.kvnode.meta.RestoreConditions;
import dev.kvorum.kvnode.meta.RestoreGuard;
import dev.kvorum.kvnode.meta.RestoreGuardCommand;
import dev.kvorum.kvnode.meta.RestoreRecord;
import dev.kvorum.kvnode.meta.RestoreRecordCommand;
import dev.kvorum.kvnode.meta.RestoreRun;
import dev.kvorum.kvnode.meta.balance.InitialPlacement;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs one recorded restore that fills a keyspace, while a client may write to that keyspace. Runs
 * are killed and started again, and killed ones still send commands. In the end the keyspace is
 * deleted, and the restore is started again and again. Checks safety rules B12 and B13.
 */
public final class FillClient {

  private static final int CLIENTS = 4;
  private static final long STEP_NANOS_MAX = 3 * EventQueue.SECOND;
  private static final int REPEATS = 3;

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final String name;
  private final KeyspaceMode mode;
  private final BackupRow row;
  private final RacingWrite write;

  /** With a second keyspace that never comes, the record is never completed. */
  private final List<RestoreRecord.Part> parts = new ArrayList<>();

  private boolean wantsHolder;
  private int run;
  private long loaded;
  private long restored;
  private boolean isRead;
  private int repeats;
  private long busyUntil;

  private FillClient(int number, SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    name = "filled-" + number;
    mode = random.nextInt(3) == 0 ? KeyspaceMode.LEADERLESS : KeyspaceMode.RAFT;
    row = new BackupRow(SimClient.bytes(name), SimClient.bytes("v"), 7, StoredValue.NEVER);
    write = new RacingWrite(name, context, nodes, random.split());
    wantsHolder = random.nextInt(6) > 0;
    parts.add(RestoreRecord.Part.pending(name, 1));
    if (random.nextBoolean()) {
      parts.add(RestoreRecord.Part.pending("later", 1));
    }
  }

  public static void begin(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    for (int i = 0; i < CLIENTS; i++) {
      var client = new FillClient(i, context, nodes, random.split());
      context.events().after(i * context.scenario().nanos() / CLIENTS, client::tick);
    }
  }

  private void tick() {
    Optional<ClusterState> map = ConvergenceChecker.newest(nodes);
    map.ifPresent(this::check);
    boolean goesOn = context.hasRequests();
    if (goesOn && context.now() >= busyUntil) {
      map.ifPresent(this::takeStep);
    }
    context.events().after(random.nextLong(100 * EventQueue.MILLI), this::tick);
  }

  private void check(ClusterState map) {
    for (Keyspace keyspace : own(map).filter(this::isOpenedByRestore).toList()) {
      SimFailure.check(
          restored == 0 || restored == keyspace.id(),
          "a recorded restore restores a keyspace once",
          keyspace);
      restored = keyspace.id();
    }
    SimFailure.check(
        restored == 0 || !write.isAcknowledgedBelow(restored),
        "a fill replaces no keyspace with an acknowledged write",
        name);
    SimFailure.check(
        restored == 0
            || own(map)
                .noneMatch(keyspace -> keyspace.id() > restored && keyspace.settings().loading()),
        "a recorded restore never loads a keyspace that it has restored",
        name);
  }

  /** Only the keyspaces of the restore have a quota. */
  private boolean isOpenedByRestore(Keyspace keyspace) {
    return keyspace.quotaBytes() > 0 && !keyspace.settings().loading();
  }

  private Stream<Keyspace> own(ClusterState map) {
    return map.keyspaces().stream().filter(keyspace -> keyspace.plainName().equals(name));
  }

  private void takeStep(ClusterState map) {
    if (restored != 0) {
      readThenRepeat(map);
    } else if (wantsHolder) {
      createHolder(map);
    } else if (map.restores().superseded(run(run)).isPresent()) {
      start();
    } else {
      own(map)
          .filter(keyspace -> keyspace.settings().loading())
          .findFirst()
          .ifPresentOrElse(loading -> goOn(map, loading), () -> beginKeyspace(map));
    }
  }

  private void createHolder(ClusterState map) {
    if (map.keyspace(name).isEmpty()) {
      propose(map, 0, create -> create);
    } else if (!map.isFounding(name)) {
      wantsHolder = false;
      write.maybe(4, 0);
      if (mode == KeyspaceMode.RAFT && random.nextBoolean()) {
        int shards = random.nextInt(1, 4);
        propose(
            now -> new OperationCommand.WantShards(name, shards, "", OperationImpact.NONE, now));
      }
    }
  }

  private RestoreRun run(int number) {
    return new RestoreRun(name, "backup", Integer.toString(number));
  }

  private void start() {
    RestoreRun own = run(run);
    propose(now -> new RestoreRecordCommand.Start(own, List.of(), 1, parts, now));
  }

  /** Sometimes as the run before, which doesn't know that it was superseded. */
  private void beginKeyspace(ClusterState map) {
    RestoreRun sender = run(random.nextInt(4) == 0 ? run - 1 : run);
    var conditions = new RestoreConditions(List.of(map.clusterId()), List.of(), List.of(sender));
    propose(
        map, 1L << 40, create -> new RestoreGuardCommand.Begin(create, row.version(), conditions));
  }

  private void goOn(ClusterState map, Keyspace loading) {
    RestoreGuard guard = map.restores().guard(loading.id()).orElseThrow();
    if (guard.cancellation().isPresent()) {
      SimFailure.check(
          write.isSent() || !guard.refusal().contains("was written"),
          "a keyspace that nobody wrote to counts as unwritten",
          guard);
      context.totals().count("fills refused");
      propose(now -> new RestoreCommand.Cancel(loading.id(), now));
      busyUntil = context.now() + STEP_NANOS_MAX;
    } else if (random.nextInt(30) == 0) {
      context.totals().count("restores killed");
      run++;
    } else if (loaded != loading.id()) {
      request(
          core -> core.backups().load(loading, List.of(row), Optional.empty()).isEmpty(),
          () -> loaded = loading.id());
    } else if (loading.hasPlainName()) {
      propose(now -> new RestoreCommand.Open(loading.id(), now));
    } else if (loading.takesRows()) {
      write.maybe(2, 200 * EventQueue.MILLI);
      propose(now -> new RestoreCommand.Replace(loading.id(), 1, now));
    }
  }

  private void readThenRepeat(ClusterState map) {
    if (!isRead) {
      read();
    } else if (map.keyspace(name).filter(found -> found.id() == restored).isPresent()) {
      propose(now -> new KeyspaceCommand.Drop(restored, 0, now));
    } else if (repeats++ < REPEATS) {
      context.totals().count("recorded restores repeated");
      run++;
      start();
      context.events().after(100 * EventQueue.MILLI, () -> beginKeyspace(map));
    }
  }

  private void read() {
    SimNode node = nodes.get(random.nextInt(nodes.size()));
    if (node.map()
        .flatMap(map -> map.keyspace(name))
        .filter(found -> found.id() == restored)
        .isEmpty()) {
      return;
    }
    busyUntil = context.now() + 200 * EventQueue.MILLI;
    node.serve(
        store -> {
          long deadline = node.clock().nanos() + SimClient.DEADLINE_NANOS;
          Outcome.OfRead outcome = store.read(name, row.key(), Consistency.LINEARIZABLE, deadline);
          if (!isRead && !(outcome instanceof Outcome.Refusal)) {
            SimFailure.check(
                outcome instanceof Outcome.Found found && found.version() == row.version(),
                "a filled keyspace has the rows of its backup",
                name);
            context.totals().count("fills checked: " + mode);
            isRead = true;
          }
        });
  }

  /** A node that dies never answers. */
  private void request(Predicate<NodeComponents> isDone, Runnable then) {
    SimNode node = nodes.get(random.nextInt(nodes.size()));
    if (node.map().isPresent()) {
      busyUntil = context.now() + STEP_NANOS_MAX;
      node.serveAdmin(
          core -> {
            if (isDone.test(core)) {
              then.run();
            }
            busyUntil = 0;
          });
    }
  }

  private void propose(
      ClusterState map, long quotaBytes, Function<KeyspaceCommand.Create, MetaCommand> command) {
    Keyspace first = map.keyspace(ClusterState.DEFAULT_KEYSPACE).orElseThrow();
    new InitialPlacement(map, _ -> true)
        .choose(random.nextInt(1, 3), first.replicationFactor())
        .map(shards -> shards.stream().map(KeyspaceCommand.ShardNodes::new).toList())
        .ifPresent(
            shards ->
                propose(
                    now ->
                        command.apply(
                            new KeyspaceCommand.Create(
                                name,
                                first.engine(),
                                shards,
                                0,
                                0,
                                quotaBytes,
                                now,
                                mode,
                                HistoryKeeps.KEYS))));
  }

  private void propose(LongFunction<MetaCommand> atMillis) {
    busyUntil = context.now() + 100 * EventQueue.MILLI;
    MetaClient.proposeSoon(nodes, random, atMillis);
  }
}
