package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.balance.InitialPlacement;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Makes, drops and restores keyspaces of one name, and writes to that name meanwhile. Checks that
 * nothing acknowledged is missing while the name leads to the same keyspace, that versions rise
 * whatever it leads to, and that data is kept for as long as was asked for.
 */
public final class KeyspaceClient {
  static final String NAME = "temporary";
  private static final long WATCH_NANOS = 20 * MILLI;
  private static final int WRITERS = 4;
  private static final int KEEP_HOURS_MAX = 3;
  private static final long HOUR_NANOS = Scenario.BALANCER_LIMITS.hourMillis() * MILLI;

  /** Nodes' clocks run at different rates. */
  private static final double KEPT = 0.9;

  private final SimContext context;
  private final List<SimNode> nodes;
  private final WriteSender sender;
  private final SplittableRandom random;
  private final Map<Long, Long> shortestKeepHours = new HashMap<>();
  private final Map<Long, Long> lastSeenInUse = new HashMap<>();
  private long lastVersion;
  private int keys;
  private boolean stopped;

  public KeyspaceClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    sender = new WriteSender("keyspaces", NAME, context, nodes, random.split());
  }

  public void begin() {
    administrateLater();
    watchLater();
    for (int i = 0; i < WRITERS; i++) {
      new Writer().goOn();
    }
  }

  public void stop() {
    stopped = true;
  }

  private void administrateLater() {
    context
        .events()
        .after(
            random.nextLong(10 * MILLI, incarnation().isPresent() ? SECOND : 100 * MILLI),
            () -> {
              if (context.hasFaults()) {
                SimNode node = MetaClient.someNode(nodes, random);
                node.after(node.shortly(), () -> node.map().ifPresent(map -> ask(node, map)));
                administrateLater();
              }
            });
  }

  private void watchLater() {
    context
        .events()
        .after(
            WATCH_NANOS,
            () -> {
              ConvergenceChecker.newest(nodes).ifPresent(this::checkKept);
              if (!stopped) {
                watchLater();
              }
            });
  }

  private void ask(SimNode node, ClusterState map) {

    nextCommand(map, node.clock().wallMillis())
        .ifPresent(
            command -> {
              context.totals().count("keyspaces: " + command.getClass().getSimpleName());
              context
                  .trace()
                  .note(
                      "keyspaces",
                      node.ordinal(),
                      command.toString().hashCode(),
                      () -> "wants " + command);
              MetaClient.propose(node, command);
            });
    if (map.keyspaces().stream().anyMatch(Keyspace::isDropped)
        && context.hasFaults()
        && random.nextInt(4) == 0) {
      node.clock().jump(HOUR_NANOS / MILLI); // a dropped keyspace doesn't age by that
    }
  }

  private Optional<MetaCommand> nextCommand(ClusterState map, long wallMillis) {
    Optional<Keyspace> current = map.keyspace(NAME);
    List<Keyspace> dropped = map.keyspaces().stream().filter(Keyspace::isDropped).toList();
    if (current.isEmpty()) {
      return dropped.isEmpty() || random.nextInt(2) == 0
          ? create(map, wallMillis)
          : Optional.of(
              new KeyspaceCommand.Undrop(
                  dropped.get(random.nextInt(dropped.size())).id(), wallMillis));
    }
    boolean isServing = incarnation().isPresent();
    if (!isServing && random.nextInt(10) > 0) {
      return Optional.empty();
    }
    return switch (random.nextInt(4)) {
      case 0, 1 -> {
        long hours = random.nextLong(KEEP_HOURS_MAX + 1);
        shortestKeepHours.merge(current.get().id(), hours, Math::min);
        yield Optional.of(new KeyspaceCommand.Drop(current.get().id(), hours, wallMillis));
      }
      case 2 ->
          Optional.of(
              new OperationCommand.WantShards(
                  NAME, random.nextInt(1, 4), "asked", OperationImpact.NONE, wallMillis));
      default -> Optional.empty();
    };
  }

  private Optional<MetaCommand> create(ClusterState map, long wallMillis) {
    Keyspace first = map.keyspace(Keyspace.FIRST).orElseThrow();
    return new InitialPlacement(map, _ -> true)
        .choose(random.nextInt(1, 3), first.replicationFactor())
        .map(
            shards ->
                new KeyspaceCommand.Create(
                    NAME,
                    first.engine(),
                    shards.stream().map(KeyspaceCommand.ShardNodes::new).toList(),
                    0,
                    0,
                    0,
                    wallMillis));
  }

  /**
   * Checks how long deleted keyspaces were kept. An older map is ignored: the nodes that have the
   * newest one may be down.
   */
  private void checkKept(ClusterState map) {
    if (map.version() < lastVersion) {
      return;
    }
    lastVersion = map.version();
    Set<Long> there = new HashSet<>();
    for (Keyspace keyspace : map.keyspaces()) {
      there.add(keyspace.id());
      if (!keyspace.isDropped() && !map.isFounding(keyspace.name())) {
        lastSeenInUse.put(keyspace.id(), context.now());
      } else if (lastSeenInUse.containsKey(keyspace.id())) {
        checkAge(keyspace.id(), keyspace.hoursLeft());
      }
    }
    for (long id : List.copyOf(lastSeenInUse.keySet())) {
      if (!there.contains(id)) {
        checkAge(id, 0);
        lastSeenInUse.remove(id);
        context.totals().count("keyspaces deleted");
      }
    }
  }

  private void checkAge(long id, long hoursLeft) {
    long hours = shortestKeepHours.getOrDefault(id, 0L) - hoursLeft;
    SimFailure.check(
        context.now() - lastSeenInUse.get(id) >= KEPT * hours * HOUR_NANOS,
        "a dropped keyspace is kept for as long as was asked for",
        id,
        hours);
  }

  /**
   * The mark that tells the keyspace that the name leads to from all others, and from itself before
   * it was dropped and restored; empty while it serves nothing.
   */
  private Optional<Long> incarnation() {
    return ConvergenceChecker.newest(nodes)
        .flatMap(map -> map.keyspace(NAME).filter(_ -> !map.isFounding(NAME)))
        .map(Keyspace::settings)
        .filter(settings -> !settings.closed())
        .map(settings -> settings.versionsAbove());
  }

  /** Writes rising numbers to a key that nobody else writes, and reads them. */
  private final class Writer {
    private String key = nextKey();
    private long sent;
    private long acknowledged;
    private Optional<Long> acknowledgedIn = Optional.empty();
    private long version;

    private String nextKey() {
      return NAME + "-" + keys++;
    }

    void goOn() {
      context
          .events()
          .after(
              random.nextLong(50 * MILLI),
              () -> {
                if (!stopped) {
                  if (random.nextInt(3) == 0) {
                    read();
                  } else {
                    write();
                  }
                }
              });
    }

    private void write() {
      Optional<Long> before = incarnation();
      long number = ++sent;
      sender.write(
          new Command.Put(
              SimClient.bytes(key),
              SimClient.bytes(Long.toString(number)),
              Condition.ALWAYS,
              Optional.empty()),
          outcome -> {
            switch (outcome) {
              case Outcome.Created(long written) -> acknowledged(number, written, before);
              case Outcome.Replaced(long written) -> acknowledged(number, written, before);
              case Outcome.Unknown _ -> beginAnotherKey(); // it may be applied after later writes
              default -> {}
            }
            goOn();
          });
    }

    private void beginAnotherKey() {
      key = nextKey();
      acknowledgedIn = Optional.empty();
      version = 0;
    }

    private void acknowledged(long number, long written, Optional<Long> before) {
      SimFailure.check(written > version, "versions of a name's keys rise", key, written, version);
      version = written;
      acknowledged = number;
      acknowledgedIn = before.filter(_ -> before.equals(incarnation()));
      context.totals().count("writes to a temporary keyspace");
    }

    private void read() {
      Optional<Long> before = incarnation();
      sender.write(
          new Transaction(List.of(new Transaction.Get(SimClient.bytes(key))), Optional.empty()),
          outcome -> {
            if (outcome instanceof Outcome.Committed(List<Outcome> found)
                && before.isPresent()
                && before.equals(acknowledgedIn)
                && before.equals(incarnation())) {
              check(found.getFirst());
            }
            goOn();
          });
    }

    private void check(Outcome found) {
      long number =
          found instanceof Outcome.Found value
              ? Long.parseLong(new String(value.value(), StandardCharsets.UTF_8))
              : 0;
      SimFailure.check(
          number == acknowledged, "an acknowledged write is there", key, number, acknowledged);
      context.totals().count("reads of a temporary keyspace");
    }
  }
}
