package dev.kvorum.kvnode.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.http.TestServers;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDrained;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.nodes.NodeState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The verbs against a node whose meta shard commits everything at once: {@code kv-0} is node 7. */
@Timeout(600)
class ClusterVerbsTest {

  private static final OperationImpact RECEIPT =
      new OperationImpact(1_700_000_000_000L, 1234, 0, 17, 3 << 20);

  @AutoClose private TestServers servers;

  @BeforeEach
  void start() {
    servers = new TestServers();
  }

  private Typed run(int code, String... words) {
    Typed typed = Typed.with("KVORUM_ADMIN", servers.adminUrl());
    assertEquals(code, typed.run(words), () -> typed.out() + typed.err());
    return typed;
  }

  /** Calls {@code carryOut} on another thread with the first move that begins. */
  private Thread whenMoving(Consumer<Move> carryOut) {
    return Thread.ofPlatform()
        .start(
            () -> {
              while (servers.cluster.state().moves().findFirst().isEmpty()) {
                Thread.yield();
              }
              carryOut.accept(servers.cluster.state().moves().findFirst().orElseThrow());
            });
  }

  @Test
  void nodesAreListed() {
    assertEquals(
        """
        NODE  ORDINAL  STATE   REACHABLE  REPLICAS  LEADS  ZONE  ADDRESS         ID
        kv-0  0        member  yes        2         1      -     127.0.0.1:7081  7
        kv-1  1        member  no         3         0      -     127.0.0.1:7082  17446744073709551615
        kv-2  2        member  no         3         0      -     127.0.0.1:7083  101
        kv-3  3        member  no         2         0      -     127.0.0.1:7084  102
        """,
        run(0, "nodes", "list").out());
    assertTrue(run(0, "nodes", "list", "--json").out().startsWith("[{\"id\":\"7\""));
  }

  @Test
  void keyspacesComeAndGo() {
    assertEquals(
        "keyspace sessions is there\n",
        run(0, "keyspaces", "create", "sessions", "--ttl=30m", "--quota=10Mi").out());
    run(1, "keyspaces", "create", "sessions");
    run(2, "keyspaces", "create", "A");
    run(1, "keyspaces", "set", "session", "--ttl=1h");
    run(2, "keyspaces", "set", "sessions", "--ttl=5");
    run(2, "keyspaces", "set", "sessions");
    run(2, "keyspaces", "set", "sessions", "--quota=much");
    run(0, "keyspaces", "set", "sessions", "--ttl=1h");
    assertEquals(
        """
        NAME      ID  PHASE   SHARDS  REPLICAS  ENGINE   TTL  HISTORY  QUOTA     SIZE  MODE
        default   0   active  2       3         rocksdb  -    -        -         -     raft
        sessions  1   active  1       3         rocksdb  1h   -        10.0 MiB  -     raft
        """,
        run(0, "keyspaces", "list").out());
    Typed unsure = Typed.with("KVORUM_ADMIN", servers.adminUrl()).in("no\n".getBytes(UTF_8));
    assertEquals(3, unsure.run("keyspaces", "drop", "sessions"));
    assertTrue(unsure.err().contains("nothing was dropped"), unsure.err());
    Typed sure = Typed.with("KVORUM_ADMIN", servers.adminUrl()).in("sessions\n".getBytes(UTF_8));
    assertEquals(0, sure.run("keyspaces", "drop", "sessions"), sure.err());
    assertEquals(
        "dropped; its data is kept for 168 hours. To restore it: kv keyspaces undrop 1\n",
        sure.out());
    assertTrue(run(0, "keyspaces", "list").out().contains("dropped, deleted in 168 h"));
    assertEquals(
        "keyspace sessions is there again\n", run(0, "keyspaces", "undrop", "sessions~1").out());
    run(0, "keyspaces", "drop", "sessions", "--yes", "--keep=0h");
  }

  @Test
  void aNewReplicationFactorIsAwaitedUntilAllShardsHaveIt() {
    for (int replicas : new int[] {1, 3}) {
      Typed set = Typed.with("KVORUM_ADMIN", servers.adminUrl());
      var exitCode =
          CompletableFuture.supplyAsync(
              () -> set.run("keyspaces", "set", "default", "--replicas=" + replicas));
      while (!exitCode.isDone() && set.err().isEmpty()) {
        Thread.yield();
      }
      assertTrue(
          set.err().contains("0 of 2 shards have the replication factor " + replicas), set::err);
      assertTrue(run(0, "keyspaces", "list").out().contains(replicas + " (2 pending)"));
      assertFalse(exitCode.isDone());

      servers.cluster.replicate("default");

      assertEquals(0, exitCode.join(), set::err);
      assertEquals("keyspace default is changed\n", set.out());
    }
    assertEquals(
        "keyspace default is being changed\n",
        run(0, "keyspaces", "set", "default", "--replicas=1", "--no-wait").out());
  }

  @Test
  void aReplicationFactorThatIsEvenOrAboveTheNodesIsRefused() {
    String even = run(2, "keyspaces", "set", "default", "--replicas=2").err();
    assertTrue(even.contains("must be odd, and not 2"), even);
    String tooMany = run(3, "keyspaces", "set", "default", "--replicas=5").err();
    assertTrue(tooMany.contains("5 replicas need as many nodes"), tooMany);
    assertEquals(3, servers.cluster.state().keyspace("default").orElseThrow().replicationFactor());
  }

  @Test
  void anUpgradeIsShownAndFinished() {
    servers.cluster.levels.old.add(101L);
    assertEquals(
        """
        NODE  FEATURE LEVEL
        kv-0  8
        kv-1  8
        kv-2  7
        kv-3  8

        The cluster uses feature level 7, and 8 is the newest.
        The upgrade can't be finished: node 2 is old
        """,
        run(0, "upgrade").out());
    assertTrue(run(3, "upgrade", "finish").err().contains("Node 2 is old"));
    servers.cluster.levels.old.clear();
    assertTrue(run(0, "upgrade").out().contains("'kv upgrade finish' does it now"));
    assertEquals(
        "the cluster uses feature level 8; older versions can't join it any more\n",
        run(0, "upgrade", "finish").out());
    assertTrue(run(0, "upgrade").out().contains("The upgrade is finished"));
    assertTrue(run(0, "upgrade", "--json").out().startsWith("{\"level\":8,"));
  }

  @Test
  void shardsAreListed() {
    assertEquals(
        """
        SHARD  KEYSPACE  HASHES             EPOCH  PHASE   CHANGE  LEADER  REPLICAS
        0      (meta)                       1      active  -       none    kv-0 kv-1 kv-2 kv-3(learner)
        1      default   00000000-7fffffff  1      active  -       kv-0    kv-0 kv-1(lag=31) kv-2
        2      default   80000000-ffffffff  1      active  -       none    kv-1 kv-2 kv-3
        """,
        run(0, "shards", "list").out());
    assertTrue(run(0, "shards", "list", "--json").out().startsWith("[{\"id\":\"0\""));
  }

  @Test
  void aMoveIsFollowedToItsReceipt() throws InterruptedException {
    Thread cluster = whenMoving(move -> servers.cluster.carryOut(move, RECEIPT));
    String out = run(0, "shards", "move", "1", "--from", "kv-0", "--to", "3").out();
    cluster.join();
    assertEquals(
        """
        operation 1, move shard 1 from kv-0 to kv-3: done in 50 ms
        requests meanwhile 1234, failed 0, longest pause 17 ms, moved 3.0 MiB
        PHASE      AFTER
        planned    0 ms
        copying    10 ms
        promoting  30 ms
        leaving    40 ms
        """,
        out);
    assertEquals(out, run(0, "operations", "1").out());
    assertTrue(
        run(0, "operations").out().contains("done  50 ms  1234      0       17 ms  3.0 MiB"));
  }

  @Test
  void aReceiptThatWasBegunLateSaysSo() throws InterruptedException {
    var late = new OperationImpact(1_700_000_002_500L, 1234, 0, 17, 0);
    Thread cluster = whenMoving(move -> servers.cluster.carryOut(move, late));
    String out = run(0, "shards", "move", "1", "--from", "kv-0", "--to", "3").out();
    cluster.join();
    assertTrue(out.contains("requests meanwhile (from 2500 ms on) 1234, failed 0"), out);
  }

  @Test
  void anAbortedMoveExitsWithAnError() throws InterruptedException {
    Thread other = whenMoving(move -> run(0, "operations", "1", "--abort"));
    Typed move = run(3, "shards", "move", "1", "--from", "7", "--to", "102");
    other.join();
    assertTrue(move.out().contains("aborted in 0 ms (somebody asked to give it up)"), move::out);
    assertTrue(run(3, "operations", "1", "--abort").err().contains("Operation 1 has ended"));
  }

  @Test
  void theNumberOfShardsIsSet() {
    assertEquals("default has 2 shards already\n", run(0, "shards", "set", "2").out());
    assertEquals("operation 1 has begun\n", run(0, "shards", "set", "8", "--no-wait").out());
    assertEquals(8, servers.cluster.state().keyspace("default").orElseThrow().shardsWanted());
    String status = run(0, "status").out();
    String row =
        "1          reshard  default to 8  splitting  2 shards; splits to go: 6, merges to go: 0  ";
    assertTrue(
        status.contains("\n\nOPERATION  KIND     WHAT          PHASE      PROGRESS "), status);
    assertTrue(status.contains(row + "somebody asked for it\n"), status);
    String refused = run(2, "shards", "set", "257").err();
    assertTrue(refused.contains("Shards must be 1 to 256, not 257"), refused);
    assertTrue(run(1, "shards", "set", "4", "--keyspace=x").err().contains("there is default"));
    assertEquals(2, run(2, "shards", "set", "many").err().lines().count());
  }

  @Test
  void howFarAReshardingIsIsToldUntilAnotherTakesItsPlace() throws InterruptedException {
    Typed first = Typed.with("KVORUM_ADMIN", servers.adminUrl());
    Thread waits = Thread.ofPlatform().start(() -> first.run("shards", "set", "4"));
    awaitLine(first, "operation 1: splitting, 2 shards; splits to go: 2, merges to go: 0");
    run(0, "shards", "set", "8", "--no-wait");
    waits.join();
    assertTrue(first.out().contains("aborted"), first::out);
    assertTrue(first.out().contains("(8 shards are wanted now)"), first::out);
  }

  private static void awaitLine(Typed typed, String line) {
    while (!typed.err().contains(line)) {
      Thread.yield();
    }
  }

  @Test
  void aDrainIsOverWhenTheNodeIsEmpty() throws InterruptedException {
    servers.cluster.change(new NodeJoined(55, 4, 1, "127.0.0.1:7085", ""));
    assertEquals(
        "kv-4 is empty: it may be stopped for good. To let it leave: kv nodes remove 4\n",
        run(0, "nodes", "drain", "4").out());
    assertEquals("kv-4 has left the cluster\n", run(0, "nodes", "remove", "55").out());
    assertEquals(List.of(55L), servers.cluster.state().removedNodes());
  }

  @Test
  void aDrainThatIsCalledOffIsNoSuccess() throws InterruptedException {
    Thread other =
        Thread.ofPlatform()
            .start(
                () -> {
                  while (servers.cluster.state().node(102).orElseThrow().state()
                      != NodeState.DRAINING) {
                    Thread.yield();
                  }
                  run(0, "nodes", "undrain", "#3");
                });
    Typed drain = run(3, "nodes", "drain", "#3");
    other.join();
    assertTrue(drain.err().contains("drain was cancelled"), drain::err);
  }

  @Test
  void aDrainNeedNotBeWaitedFor() {
    assertEquals("kv-3 is being drained\n", run(0, "nodes", "drain", "3", "--no-wait").out());
    String status = run(0, "status").out();
    assertTrue(status.contains("kv-3 is draining: 2 replicas left\n"), status);
    String refused = run(3, "nodes", "remove", "3").err();
    assertTrue(refused.contains("It still has 2 replicas"), refused);
  }

  @Test
  void theLastNodeIsNotDrained() {
    for (long node : new long[] {7, 101, 102}) {
      servers.cluster.change(new NodeDrained(node));
    }
    String refused = run(3, "nodes", "drain", "1").err();
    assertTrue(refused.contains("the last node that takes replicas"), refused);
  }

  @Test
  void usageErrorsNameTheValidChoices() {
    String unknown = run(2, "nodes", "drain", "kv-9").err();
    assertTrue(unknown.contains("there is no node 'kv-9'"), unknown);
    assertTrue(unknown.contains("kv-0  ordinal 0  id 7"), unknown);
    String there = run(3, "shards", "move", "1", "--from", "0", "--to", "1").err();
    assertTrue(there.contains("Shard 1 has a replica on node 1 already"), there);
    assertTrue(
        run(3, "shards", "move", "9", "--from", "0", "--to", "1").err().contains("there are 1, 2"));
    assertTrue(run(3, "operations", "77").err().contains("no operation 77"));
    assertTrue(run(2, "operations", "--abort").err().contains("--abort needs the ID"));
    assertTrue(run(2, "nodes").err().contains("a verb is missing"));
    assertTrue(run(2, "nodes", "lst").err().contains("Did you mean list?"));
    Typed away = Typed.with("KVORUM_ADMIN", "http://127.0.0.1:1");
    assertEquals(3, away.run("nodes", "list"));
    assertTrue(away.err().contains("kv local"), away::err);
  }

  @Test
  void nothingIsAsItWasWithoutOperations() {
    assertEquals("no operation is running\n", run(0, "operations").out());
    String status = run(0, "status").out();
    assertTrue(!status.contains("OPERATION") && !status.contains("waiting"), status);
    assertTrue(status.contains("warning: kv-3 is silent. (KvorumNodeDown)\n"), status);
    assertTrue(run(0, "status", "--json").out().contains("\"conductorHeard\":false"));
  }
}
