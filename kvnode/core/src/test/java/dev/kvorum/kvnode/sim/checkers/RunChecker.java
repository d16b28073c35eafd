package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.chaos.checker.LinearizabilityChecker;
import dev.kvorum.chaos.checker.Verdict;
import dev.kvorum.chaos.history.Condition;
import dev.kvorum.chaos.history.History;
import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FinishedOperation;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.clients.WriterClient;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Checks a run at its end: all answers were right, and enough has happened to prove something. */
public final class RunChecker {

  private static final int SECONDS_PER_FAULT_MAX = 6;
  private static final int COMMITTED_MIN = 50;

  /** Longer than an election, and longer than any thread waits for a processor. */
  private static final long SERVED_NANOS_MAX = 10 * EventQueue.SECOND;

  private final SimContext context;
  private final List<SimNode> nodes;

  public RunChecker(SimContext context, List<SimNode> nodes) {
    this.context = context;
    this.nodes = nodes;
  }

  public void of(Recorder recorder) {
    readAll(recorder);
    if (context.scenario().has(Feature.WRITERS)) {
      readCounters();
    }
    if (context.scenario().has(Feature.TRANSACTIONS)) {
      checkTransactions();
    }
    History history = recorder.history();
    context
        .totals()
        .judged(
            history.operations().size(),
            history.operations().stream()
                .filter(operation -> operation.returnedAt().isEmpty())
                .count());
    switch (new LinearizabilityChecker().check(history)) {
      case Verdict.Linearizable _ -> context.totals().count("histories linearizable");
      case Verdict.Violated(var key, var smallest, var unexplained) ->
          throw new SimFailure(
              "not linearizable: key %s, unexplained %s%n%s"
                  .formatted(key, unexplained, smallest.print()));
      case Verdict.Undecided(var key, var why) ->
          throw new SimFailure("undecided: key " + key + ", " + why);
    }
    RunTotals runTotals = context.totals();
    if (context.scenario().wal().sync().relaxed()) {
      runTotals.count("seeds with relaxed sync");
    }
    countChanges(ConvergenceChecker.newestMap(nodes));
    SimFailure.check(
        runTotals.counted("elections") > 0,
        "at least one leader was elected, otherwise the run proves nothing");
    SimFailure.check(hasCommittedEnough(runTotals), "enough was committed to prove something");
    SimFailure.check(
        context.scenario().skipsTime() // these seeds plan long faults by themselves
            || runTotals.faults() * SECONDS_PER_FAULT_MAX * EventQueue.SECOND
                >= context.scenario().nanos(),
        "enough faults happened to prove something",
        runTotals.faults());
  }

  public static boolean hasCommittedEnough(RunTotals runTotals) {
    return runTotals.counted("entries committed") + runTotals.counted("leaderless writes")
        >= COMMITTED_MIN;
  }

  public void countChanges(ClusterState map) {
    RunTotals runTotals = context.totals();
    for (FinishedOperation ended : map.finished()) {
      runTotals.count(
          "%s %s"
              .formatted(
                  ended.operation() instanceof Operation.Move move && move.isReplacement()
                      ? "replacement"
                      : ended.operation().getClass().getSimpleName().toLowerCase(Locale.ROOT),
                  ended.end().name().toLowerCase(Locale.ROOT)));
    }
    runTotals.add("shards made", map.next().shard() - 1 - context.scenario().shape().shards());
  }

  /** A key that no shard serves at the moment, as while its shard is frozen. */
  public Optional<String> unreadable() {
    for (int i = 0; i < context.scenario().keys(); i++) {
      String key = "k" + i;
      if (RouteTestAccess.find(leader(key), SimClient.bytes(key)).isEmpty()) {
        return Optional.of("no shard serves " + key);
      }
    }
    return Optional.empty();
  }

  /** Writes and reads every key at every node, and adds that to the history. */
  private void readAll(Recorder recorder) {
    List<SimNode> serving = SimNode.thoseUp(nodes);
    for (SimNode node : serving) {
      for (int i = 0; i < context.scenario().keys(); i++) {
        String key = SimClient.key(i);
        String value = "end-" + node.ordinal();
        recorder
            .invoke(0, key, Input.put(value, Condition.NONE))
            .complete(written(node, key, value));
        recorder.invoke(0, key, Input.get()).complete(read(node, key));
      }
    }
  }

  private void checkTransactions() {
    SimNode node = SimNode.thoseUp(nodes).getFirst();
    TransactionHistory history = context.history().keys().transactions();
    Map<String, TransactionHistory.Seen> all = new HashMap<>();
    long began = context.now();
    for (String key :
        Stream.concat(TransactionHistory.REGISTERS.stream(), TransactionHistory.ACCOUNTS.stream())
            .toList()) {
      if (read(node, key) instanceof Output.Found found) {
        all.put(key, new TransactionHistory.Seen(found.value(), found.version()));
      }
    }
    history.readAll("the end", began, context.now(), all);
    history.check();
  }

  /** The version of a key in the engine of its leader. */
  public Optional<Long> storedVersion(String key) {
    return RouteTestAccess.find(leader(key), SimClient.bytes(key))
        .flatMap(
            outcome ->
                outcome instanceof Outcome.Found found
                    ? Optional.of(found.version())
                    : Optional.empty());
  }

  private void readCounters() {
    SimNode node = SimNode.thoseUp(nodes).getFirst();
    for (String key : WriterClient.COUNTERS) {
      long value =
          read(node, key) instanceof Output.Found found ? Long.parseLong(found.value()) : 0;
      context.history().keys().writers().checkCounter(key, value);
    }
  }

  /** With an idempotency key, as the leader may change meanwhile. */
  private Output written(SimNode node, String key, String value) {
    var idempotencyKey = new IdempotencyKey(SimClient.bytes(value + " " + key));
    var put =
        new Command.Put(
            SimClient.bytes(key),
            SimClient.bytes(value),
            dev.kvorum.kvnode.shard.machine.command.Condition.ALWAYS,
            Optional.of(idempotencyKey));
    Outcome.OfWrite outcome =
        served(node, key, store -> store.write(ClusterState.DEFAULT_KEYSPACE, put, deadline(node)));
    return switch (outcome) {
      case Outcome.Created(long version) -> Output.created(version);
      case Outcome.Replaced(long version) -> Output.replaced(version);
      default -> throw unserved(node, key, outcome);
    };
  }

  private Output read(SimNode node, String key) {
    Outcome.OfRead outcome =
        served(
            node,
            key,
            store ->
                store.read(
                    ClusterState.DEFAULT_KEYSPACE,
                    SimClient.bytes(key),
                    Consistency.LINEARIZABLE,
                    deadline(node)));
    return switch (outcome) {
      case Outcome.Found found ->
          Output.found(new String(found.value(), StandardCharsets.UTF_8), found.version());
      case Outcome.Missing _ -> Output.NOT_FOUND;
      case Outcome.Refusal _ -> throw unserved(node, key, outcome);
    };
  }

  private static long deadline(SimNode node) {
    return node.clock().nanos() + SERVED_NANOS_MAX;
  }

  private <T> T served(SimNode node, String key, Function<KeyValueStore, T> request) {
    var outcomes = new ArrayList<T>();
    node.serve(store -> outcomes.add(request.apply(store)));
    long end = context.now() + 2 * SERVED_NANOS_MAX;
    while (outcomes.isEmpty()) {
      if (context.now() >= end) {
        throw unserved(node, key, "no answer");
      }
      context.events().runUntil(context.now() + EventQueue.MILLI);
    }
    return outcomes.getFirst();
  }

  private static SimFailure unserved(SimNode node, String key, Object outcome) {
    return new SimFailure(
        "node %d of a healed cluster doesn't serve %s: %s".formatted(node.ordinal(), key, outcome));
  }

  private RaftReplica leader(String key) {
    int hash = PartitionKey.hash(SimClient.bytes(key));
    ShardDescriptor shard =
        ConvergenceChecker.newestMap(nodes).shardsOf(ClusterState.DEFAULT_KEYSPACE).stream()
            .filter(each -> each.range().contains(hash))
            .findFirst()
            .orElseThrow();
    return nodes.stream()
        .flatMap(node -> node.replica(shard.id()).stream())
        .filter(RaftReplica::leads)
        .findFirst()
        .orElseThrow();
  }
}
