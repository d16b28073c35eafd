package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.RestoreCommand;
import dev.kvorum.kvnode.meta.balance.InitialPlacement;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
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
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Restores a backup again and again under one name, so that each keyspace replaces the one before.
 * Like {@code kv backup restore}, it repeats each step until it is done. Checks that the loaded
 * rows have the backup's sum, that an open keyspace serves them, and that its versions rise.
 */
public final class RestoreClient {

  static final String NAME = "restored";
  private static final long STEP_NANOS_MAX = 3 * EventQueue.SECOND;
  private static final int ROWS = 6;
  private static final int EXPIRED_ROWS = 2;

  private enum Step {
    BEGIN,
    LOAD,
    COMPARE,
    OPEN,
    READ,
    WRITE
  }

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final WriteSender sender;
  private final List<BackupRow> backup = new ArrayList<>();
  private final long highestVersion;
  private Step step = Step.BEGIN;

  /** Counts the tries of steps, so that a late answer to an earlier one is ignored. */
  private long tries;

  private long busyUntil;
  private long keyspace;
  private long lastVersion;
  private int restoresLeft = Integer.MAX_VALUE;

  public RestoreClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    sender = new WriteSender("restores", NAME, context, nodes, random.split());
    highestVersion = random.nextBoolean() ? ROWS : RestoreCommand.VERSION_MAX / 2;
    lastVersion = highestVersion;
    for (int i = 0; i < ROWS; i++) {
      long expiresAt = i < EXPIRED_ROWS ? i + 1 : StoredValue.NEVER;
      backup.add(
          new BackupRow(
              SimClient.bytes(NAME + i), SimClient.bytes("v" + i), highestVersion - i, expiresAt));
    }
  }

  public void begin() {
    context
        .events()
        .after(
            random.nextLong(100 * EventQueue.MILLI),
            () -> {
              if (!hasStopped()) {
                if (context.now() >= busyUntil) {
                  ConvergenceChecker.newest(nodes).ifPresent(this::goOn);
                }
                begin();
              }
            });
  }

  public void stop() {
    stopAfter(0);
  }

  public void stopAfter(int restores) {
    restoresLeft = restores;
  }

  public boolean hasStopped() {
    return restoresLeft <= 0;
  }

  private void goOn(ClusterState map) {
    tries++;
    if (step == Step.BEGIN) {
      beginRestore(map);
      return;
    }
    map.keyspace(keyspace).ifPresent(this::takeStep);
  }

  private void takeStep(Keyspace found) {
    switch (step) {
      case BEGIN -> throw new IllegalStateException("there is no keyspace yet");
      case LOAD ->
          request(node -> node.load(found, backup, Optional.empty()).isEmpty(), Step.COMPARE);
      case COMPARE -> request(node -> compare(node, found), Step.OPEN);
      case OPEN -> open(found);
      case READ -> read();
      case WRITE -> write();
    }
  }

  private void beginRestore(ClusterState map) {
    Optional<Keyspace> loading =
        map.keyspaces().stream()
            .filter(
                each -> each.takesRows() && each.plainName().equals(NAME) && each.id() > keyspace)
            .findFirst();
    if (loading.isPresent()) {
      keyspace = loading.get().id();
      step = Step.LOAD;
      return;
    }
    Keyspace first = map.keyspace(Keyspace.FIRST).orElseThrow();
    new InitialPlacement(map, _ -> true)
        .choose(random.nextInt(1, 3), first.replicationFactor())
        .ifPresent(
            shards ->
                propose(
                    now ->
                        new RestoreCommand.Begin(
                            new KeyspaceCommand.Create(
                                NAME,
                                first.engine(),
                                shards.stream().map(KeyspaceCommand.ShardNodes::new).toList(),
                                0,
                                0,
                                0,
                                now),
                            highestVersion,
                            !map.isFree(NAME))));
    busyUntil = context.now() + 200 * EventQueue.MILLI;
  }

  /** Safety rule B9. */
  private boolean compare(BackupControl node, Keyspace found) {
    Cut cut;
    try {
      cut = node.cut(List.of(Long.toString(found.id())));
    } catch (CutRefusedException e) {
      return false;
    }
    boolean isLoading = step == Step.COMPARE && keyspace == found.id();
    Optional<CutRows> rows = CutRows.read(node, cut, RowPage.BYTES_MAX);
    node.release(CutRows.id(cut));
    SimFailure.check(
        !isLoading || rows.isEmpty() || rows.get().sum().equals(RowChecksum.of(backup)),
        "a loaded keyspace has the sum of its backup",
        rows.map(CutRows::sum));
    return rows.isPresent();
  }

  private void open(Keyspace found) {
    if (found.settings().isOpen()) {
      step = Step.READ;
    } else if (found.hasPlainName()) {
      propose(now -> new RestoreCommand.Open(found.id(), now));
    } else if (found.takesRows()) {
      context.totals().count("restores that replaced a keyspace");
      propose(now -> new RestoreCommand.Replace(found.id(), random.nextInt(2), now));
    } else if (random.nextInt(4) == 0) {
      ConvergenceChecker.newestMap(nodes)
          .keyspace(NAME)
          .ifPresent(replaced -> propose(now -> new KeyspaceCommand.Undrop(replaced.id(), now)));
    }
  }

  /** Safety rule B8: a key whose life has ended since the backup is gone. */
  private void read() {
    int row = random.nextInt(ROWS);
    send(
        new Transaction(List.of(new Transaction.Get(backup.get(row).key())), Optional.empty()),
        outcome -> {
          if (outcome instanceof Outcome.Committed(List<Outcome> found)) {
            long version = found.getFirst() instanceof Outcome.Found value ? value.version() : 0;
            SimFailure.check(
                version == (row < EXPIRED_ROWS ? 0 : backup.get(row).version()),
                "a restored keyspace has the living rows of its backup",
                row,
                version);
            context.totals().count("restores checked");
            step = Step.WRITE;
          }
        });
  }

  /**
   * Safety rule B7. A write whose outcome is unknown may reach a later keyspace, so it has a key of
   * its own.
   */
  private void write() {
    send(
        new Command.Put(
            SimClient.bytes(NAME + "-" + tries), new byte[0], Condition.ALWAYS, Optional.empty()),
        outcome -> {
          if (outcome instanceof Outcome.Created(long version)) {
            SimFailure.check(
                version > lastVersion, "versions rise at a restore", version, lastVersion);
            lastVersion = version;
            restoresLeft--;
            step = Step.BEGIN;
          }
        });
  }

  private void send(Command command, Consumer<Outcome.OfWrite> end) {
    busyUntil = Long.MAX_VALUE;
    sender.write(
        command,
        outcome -> {
          busyUntil = 0;
          end.accept(outcome);
        });
  }

  /** A node that dies never answers. */
  private void request(Predicate<BackupControl> isDone, Step next) {
    SimNode node = nodes.get(random.nextInt(nodes.size()));
    if (node.map().isEmpty()) {
      return;
    }
    long own = tries;
    busyUntil = context.now() + STEP_NANOS_MAX;
    node.serveAdmin(
        core -> {
          boolean done = isDone.test(core.backups());
          if (own == tries) {
            step = done ? next : step;
            busyUntil = 0;
          }
        });
  }

  private void propose(LongFunction<MetaCommand> atMillis) {
    MetaClient.proposeSoon(nodes, random, atMillis);
  }
}
