package dev.kvorum.kvnode.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.http.TestServers;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code kv shards compare} and {@code replace} against a fake meta: {@code kv-0} is node 7. */
@Timeout(600)
class ComparisonVerbsTest {
  @AutoClose private final TestServers servers = new TestServers();

  @Test
  void onlyEqualReplicasGiveExitCode0() {
    String equal = "replicas are equal: 2 of 2 shards compared since 2023-11-14T22:12:20Z\n";
    assertEquals(equal, compare(0, () -> servers.cluster.compared(2)).out());
    assertTrue(run(0, "status").out().contains(equal));

    Typed silent = compare(3, () -> servers.cluster.notCompared(2, "node 3 does not answer"));
    assertTrue(silent.err().contains("kv-3 is silent"), silent.err());
    assertEquals(
        """
        not compared: node 3 does not answer (shards 2)
        replicas are not known to be equal: shard 2 could not be compared: node 3 does not answer
        """,
        silent.out());
  }

  @Test
  void aSuspectIsNamedWithItsKeysAndTheCommandThatReplacesIt() {
    assertEquals(
        """
        shard 2 of default differs on kv-2
          value orders/17
          expiry _w (base64url)
          to repair: kv shards replace 2 --node kv-2
        replicas are not equal: 1 replica differs from the others
        """,
        compare(1, () -> servers.cluster.compared(2, 101L)).out());
    assertTrue(run(0, "shards", "list").out().contains("kv-2(suspect)"));

    Typed replace = run(0, "shards", "replace", "2", "--node", "#2", "--no-wait");
    assertTrue(replace.err().contains("one copy less"), replace.err());
    assertTrue(run(0, "operations").out().contains("shard 2 anew on kv-2"));
  }

  /** Shard 1 is equal, and shard 2 ends when the command has printed its progress. */
  private Typed compare(int code, Runnable endOfShard2) {
    Typed typed = Typed.with("KVORUM_ADMIN", servers.adminUrl());
    var exit =
        CompletableFuture.supplyAsync(
            () -> typed.run("shards", "compare"), Thread::startVirtualThread);
    while (!typed.err().contains("compared 0 of 2 shards") && !exit.isDone()) {
      Thread.yield();
    }
    servers.cluster.compared(1);
    endOfShard2.run();
    assertEquals(code, exit.join(), () -> typed.out() + typed.err());
    return typed;
  }

  private Typed run(int code, String... words) {
    Typed typed = Typed.with("KVORUM_ADMIN", servers.adminUrl());
    assertEquals(code, typed.run(words), () -> typed.out() + typed.err());
    return typed;
  }
}
