package dev.kvorum.kvnode.process;

import static dev.kvorum.kvnode.process.StandbySite.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.process.StandbySite.Command;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A keyspace moves between two real nodes, by the commands of {@code docs/operate/standby.md}. */
@Tag("process")
@Timeout(900)
class StandbyProcessTest {

  private static final String ADD = "/kv/orders/stock?add=5&writer=AAAAAAAAAAAAAAAAAAAAAQ.1";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void aKeyspaceIsSwitchedThereAndBackAndOutlivesItsCluster() throws Exception {
    try (var a = new StandbySite(folder.resolve("a"));
        var b = new StandbySite(folder.resolve("b"))) {
      a.kv(0, "keyspaces create orders --shards 3 --history 1h --history-keeps renewals");
      a.kv(0, "bench fill --keyspace orders --keys 500");
      a.kv(0, "put --keyspace orders lease v --ttl 2d");
      long expiryMillis = expiryMillis(a);

      switchAfterAKillOfTheCopier(a, b);
      switchTo(a, a.follow("orders" + b.from()), b);
      promoteWithoutSourceAndCopier(a, b);

      // Each of the three promotions may add two seconds.
      long laterMillis = expiryMillis(b) - expiryMillis;
      assertTrue(
          laterMillis > -2_000 && laterMillis < Duration.ofSeconds(10).toMillis(),
          () -> "the key expires " + laterMillis + " ms later");
    }
  }

  private static void switchAfterAKillOfTheCopier(StandbySite source, StandbySite target)
      throws Exception {
    target.follow("orders --shards 2" + source.from()).kill();
    target.assertRefuses("orders");
    source.kv(0, "delete --keyspace orders bench-0000000001");
    source.kv(0, "put --keyspace orders bench-0000000002 changed");
    assertEquals("5", source.send("PATCH", ADD).body());

    switchTo(target, target.follow("orders" + source.from()), source);
    assertEquals("5", target.send("PATCH", ADD).body(), "a repeated write counts once");
    assertEquals("5", target.send("GET", "/kv/orders/stock").body());
  }

  private static void switchTo(StandbySite target, Command copier, StandbySite source)
      throws Exception {
    source.kv(0, "add --keyspace orders switches 1");
    String rows = source.rows("orders");
    assertHas("with all writes", target.kv(0, "standby switch orders").out());
    assertHas("with all writes", copier.awaitExit(0));
    source.assertRefuses("orders");
    assertEquals(200, target.send("GET", "/health/keyspaces/orders").status());
    assertEquals(rows, target.rows("orders"));
  }

  private static void promoteWithoutSourceAndCopier(StandbySite source, StandbySite target)
      throws Exception {
    Command copier = target.follow("orders" + source.from());
    source.kv(0, "put --keyspace orders last v");
    String rows = source.rows("orders");
    target.awaitRound();
    copier.kill();
    source.kv(0, "put --keyspace orders last lost");
    long lostEtag = source.etag("orders", "last");
    source.cluster.kill(0);

    assertHas("--force", target.kv(2, "standby promote orders").err());
    assertHas("as its source was at", target.kv(0, "standby promote orders --force").out());
    assertEquals(rows, target.rows("orders"));
    target.kv(0, "put --keyspace orders last new");
    assertTrue(target.etag("orders", "last") > lostEtag);
  }

  private static long expiryMillis(StandbySite site) {
    return site.row("orders", "lease").required("ttlMs").asLong() + System.currentTimeMillis();
  }
}
