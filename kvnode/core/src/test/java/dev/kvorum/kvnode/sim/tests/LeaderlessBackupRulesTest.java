package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutReply;
import dev.kvorum.kvnode.backup.LeaderlessPage;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which leaderless keyspaces a cut has, and when their pages are refused. */
class LeaderlessBackupRulesTest {
  private static final String CARTS = "carts";

  private DirectedCluster cluster;
  private long carts;

  @BeforeEach
  void begin() {
    cluster = DirectedCluster.ofThree(DirectedCluster.TIGHT);
    cluster.raiseLevel();
    carts = createCarts();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void ruleL13_pagesEndWithTheirKeyspaceThoughAnotherTakesItsName() {
    assertInstanceOf(CutReply.Page.class, page(carts));
    cluster.propose(new KeyspaceCommand.Drop(carts, 9, 0));
    cluster.until("the name is free", () -> cluster.map().keyspace(CARTS).isEmpty());
    long successor = createCarts();
    assertInstanceOf(CutReply.Gone.class, page(carts));
    assertInstanceOf(CutReply.Page.class, page(successor));
    assertInstanceOf(CutReply.Gone.class, page(Keyspace.FIRST));
  }

  @Test
  void ruleL13_oneReplicaGivesNoPage() {
    cluster.isolate(cluster.node(0));
    assertInstanceOf(CutReply.Failed.class, page(carts));
  }

  @Test
  void aCallerThatDoesNotAskForLeaderlessKeyspacesGetsNone() {
    assertEquals(
        List.of(new Cut.LeftOut(CARTS, "leaderless")), ask(node -> node.cut(List.of())).leftOut());
  }

  private long createCarts() {
    cluster.createKeyspace(CARTS, 1, KeyspaceMode.LEADERLESS, _ -> true);
    cluster.until("it serves", () -> cluster.isServing(CARTS));
    cluster.until(
        "it takes writes",
        () ->
            cluster.ask(cluster.node(0), (store, until) -> store.write(CARTS, put("k", "v"), until))
                instanceof Outcome.Replaced);
    return cluster.map().keyspace(CARTS).orElseThrow().id();
  }

  private CutReply page(long keyspace) {
    return ask(
        node -> node.readLeaderless(new LeaderlessPage.Request(keyspace, new byte[0], 100, false)));
  }

  private <T> T ask(Function<BackupControl, T> request) {
    List<T> answers = new ArrayList<>();
    cluster.node(0).serveAdmin(core -> answers.add(request.apply(core.backups())));
    cluster.until("an answer", () -> !answers.isEmpty());
    return answers.getFirst();
  }
}
