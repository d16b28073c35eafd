package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.meta.ClusterState.DEFAULT_KEYSPACE;
import static dev.kvorum.kvnode.sim.tests.Commands.delete;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.access.StoredToken;
import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.UserCommand;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.CutRows;
import dev.kvorum.kvnode.sim.clients.RestoreClient;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import dev.kvorum.kvnode.watch.ChangeStream;
import dev.kvorum.kvnode.watch.WatchClient;
import dev.kvorum.kvnode.watch.WatchCursor;
import dev.kvorum.kvnode.watch.Watches;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;

/** A cluster to which events happen again and again. After each one it holds as much as before. */
final class AgingCluster implements AutoCloseable {
  enum Event {
    KEYSPACES,
    LEADERLESS_KEYSPACES,
    RESHARDS,
    NODES,
    USERS,
    TOKENS,
    WATCHES,
    LOCKS,
    WRITERS,
    BACKUPS,
    RESTORES,
    COMPARISONS,
    RESTARTS
  }

  private static final String OWNER = "owner";

  private final DirectedCluster cluster;
  private final SplittableRandom random = new SplittableRandom(1);
  private final Watches watches;

  /** Takes the requests of clients, and is never restarted. */
  private final SimNode first;

  /** Is restarted and replaced. */
  private final SimNode last;

  private int cycle;

  AgingCluster(EngineKind engine, ReplicaContext.Limits limits) {
    cluster = DirectedCluster.of(new Scenario.Shape(3, 2, 3, engine), limits, DirectedCluster.WAL);
    first = cluster.nodes().getFirst();
    last = cluster.nodes().getLast();
    cluster.raiseLevel();
    cluster.propose(new KeyspaceCommand.SetHistory(Keyspace.FIRST, 5_000));
    addUser(OWNER);
    cluster.pass(1_000);
    watches = IdleWatchesTest.watchesOf(cluster, first);
  }

  List<SimNode> nodes() {
    return cluster.nodes();
  }

  /** The objects from which all of a node's heap can be reached. */
  List<Object> rootsOf(SimNode node) {
    return List.of(
        administer(node, core -> core),
        node.engines().stores(),
        node == first ? watches : List.of());
  }

  void rest(Duration time) {
    cluster.pass(time.toMillis());
  }

  void run(Event event) {
    String name = "name" + ++cycle;
    switch (event) {
      case KEYSPACES -> useKeyspace(name, KeyspaceMode.RAFT);
      case LEADERLESS_KEYSPACES -> useKeyspace(name, KeyspaceMode.LEADERLESS);
      case RESHARDS -> List.of(4, 2).forEach(this::reshard);
      case NODES -> replaceNode();
      case USERS -> useUser(name);
      case TOKENS -> useToken();
      case WATCHES -> watch(name);
      case LOCKS -> lock(name);
      case WRITERS -> writeWithRequestIds(name);
      case BACKUPS -> backUp();
      case RESTORES -> restore();
      case COMPARISONS -> compare();
      case RESTARTS -> restart();
    }
    cluster.pass(200);
  }

  private void useKeyspace(String name, KeyspaceMode mode) {
    cluster.createKeyspace(name, 2, mode, _ -> true);
    await("it serves", () -> cluster.isServing(name));
    await(
        "it takes a write",
        () ->
            !(cluster.ask(first, (store, deadline) -> store.write(name, put("k", "v"), deadline))
                instanceof Outcome.Refusal));
    drop(name);
  }

  private void drop(String name) {
    long id = cluster.map().keyspace(name).orElseThrow().id();
    cluster.propose(new KeyspaceCommand.Drop(id, 0, first.clock().wallMillis()));
    await("it is gone", () -> cluster.map().keyspace(id).isEmpty());
  }

  private void reshard(int shards) {
    cluster.reshard(shards);
    await("it has its shards", () -> cluster.shards().size() == shards && isSettled());
    transact(first);
  }

  private void replaceNode() {
    transact(last);
    cluster.pass(500);
    long former = last.id();
    cluster.kill(last);
    cluster.pass(500); // the others learn under its old id that its connections broke
    last.wipe();
    cluster.join(last);
    await("it is replaced", () -> cluster.map().removedNodes().contains(former) && isSettled());
  }

  private void addUser(String name) {
    cluster.propose(new UserCommand.PutUser(revision(), name, List.of(), AdminLevel.NONE));
    assertTrue(cluster.map().access().user(name).isPresent());
  }

  private void useUser(String name) {
    addUser(name);
    var user = new Requester(new Tenant(name, DEFAULT_KEYSPACE), () -> false);
    assertInstanceOf(
        Outcome.Committed.class,
        cluster.ask(
            first,
            (store, deadline) ->
                Requester.binding(() -> user)
                    .call(() -> store.write(DEFAULT_KEYSPACE, acrossShards(), deadline))));
    cluster.propose(new UserCommand.RemoveUser(revision(), name));
  }

  private void useToken() {
    Token token = Token.generate(random);
    cluster.propose(
        new UserCommand.AddToken(
            revision(),
            OWNER,
            new StoredToken(token.id(), token.sha256(), "", 0, StoredToken.NEVER)));
    assertTrue(cluster.map().access().ownerOf(token.id()).isPresent());
    cluster.propose(new UserCommand.RevokeToken(revision(), token.id()));
  }

  private long revision() {
    return cluster.map().access().revision();
  }

  private void watch(String key) {
    cluster.ask(
        first,
        (store, deadline) -> {
          try (ChangeStream stream =
              watches
                  .open(DEFAULT_KEYSPACE, SimClient.bytes(key), WatchedChanges.LATEST, () -> false)
                  .orElseThrow()) {
            assertInstanceOf(ChangesResult.Page.class, stream.beginNow());
            var client =
                new LeavingClient(() -> store.write(DEFAULT_KEYSPACE, put(key, "v"), deadline));
            return assertThrows(EOFException.class, () -> stream.run(client));
          }
        });
    cluster.write(first, delete(key));
  }

  /** A client's lock is a key with a TTL. A transaction takes the other kind of locks. */
  private void lock(String key) {
    var lock =
        new Command.Put(
            SimClient.bytes(key),
            new byte[1],
            OptionalLong.of(1_000),
            new Condition.Absent(),
            Optional.empty());
    assertInstanceOf(Outcome.Created.class, cluster.write(first, lock));
    transact(first);
  }

  private void writeWithRequestIds(String name) {
    assertInstanceOf(
        Outcome.Created.class,
        cluster.write(first, ScriptedLog.with(ScriptedLog.writer(cycle, 1), put(name, "v"))));
    assertInstanceOf(
        Outcome.Deleted.class, cluster.write(first, ScriptedLog.named(name, delete(name))));
  }

  private void backUp() {
    transact(first);
    Optional<CutRows> read =
        administer(
            first,
            core -> {
              Cut cut = assertDoesNotThrow(() -> core.backups().cut(List.of()));
              Optional<CutRows> rows = CutRows.read(core.backups(), cut, RowPage.BYTES_MAX);
              core.backups().release(CutRows.id(cut));
              return rows;
            });
    assertFalse(read.orElseThrow().rows().isEmpty());
  }

  private void restore() {
    var client = new RestoreClient(cluster.context(), cluster.nodes(), random.split());
    client.stopAfter(1);
    client.begin();
    await("it is restored", client::hasStopped);
    drop(cluster.map().keyspaces().getLast().name());
  }

  private void compare() {
    cluster.propose(new ComparisonCommand.Requested());
    await(
        "all are compared",
        () -> cluster.shards().stream().allMatch(shard -> shard.comparison().round() == cycle));
  }

  private void restart() {
    cluster.kill(last);
    cluster.boot(last);
    cluster.registerStart(last);
    transact(last);
  }

  private void transact(SimNode coordinator) {
    await(
        "a commit", () -> cluster.write(coordinator, acrossShards()) instanceof Outcome.Committed);
  }

  private static Transaction acrossShards() {
    return new Transaction(
        IntStream.range(0, 8).<Transaction.Op>mapToObj(i -> put("k" + i, "v")).toList(),
        Optional.empty());
  }

  private boolean isSettled() {
    return cluster.map().operations().isEmpty()
        && cluster.map().shards().stream().allMatch(ShardDescriptor::isSettled);
  }

  private <T> T administer(SimNode node, Function<NodeComponents, T> request) {
    List<T> answers = new ArrayList<>();
    node.serveAdmin(core -> answers.add(request.apply(core)));
    await("an answer", () -> !answers.isEmpty());
    return answers.getFirst();
  }

  /** Takes long steps, as the checks would otherwise cost more than the cluster. */
  private void await(String what, BooleanSupplier condition) {
    cluster.until(
        what,
        () -> {
          cluster.pass(20);
          return condition.getAsBoolean();
        });
  }

  @Override
  public void close() {
    cluster.close();
  }

  /** Writes once its watch is open, and closes its connection at the first change. */
  private record LeavingClient(Runnable write) implements WatchClient {
    @Override
    public void change(KeyChange change, Optional<WatchCursor> cursor) throws IOException {
      throw new EOFException();
    }

    @Override
    public void listed(WatchCursor cursor) {}

    @Override
    public void idle(Optional<WatchCursor> cursor) {
      write.run();
    }

    @Override
    public void gone(Gone why) {}

    @Override
    public void flush() {}
  }
}
