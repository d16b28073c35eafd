package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.Time;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leaderless keyspace while machines are cut off, nodes come and go, and pods are killed. */
@OnKubernetes
class LeaderlessTest {

  private static final String CARTS = "carts";

  /** Long enough for a few calls of kv in a pod on a busy machine. */
  private static final Duration CUT = Duration.ofSeconds(45);

  /** Waits until its node has no majority, writes, and notes that it still has none. */
  private static final String INSIDE =
      """
      put() { kv put --keyspace carts --timeout 3s "$@"; }
      while put probe x; do sleep 1; done
      put --w one cart/ada tea
      put --w one cart/both earlier
      kv delete --keyspace carts --w one cart/old
      put probe x || put --w one cart/without-majority yes
      """;

  @Test
  @Tag("faults")
  void bothSidesOfACutTakeWritesAndConverge(TestCluster cluster) {
    try (Machine machine = Machine.orSkip()) {
      begin(cluster, "{'topologySpread': {'required': true}}");
      put(cluster, "cart/old", "deleted");
      cluster.exec(2, "sh", "-c", "(" + INSIDE + ") </dev/null >/dev/null 2>&1 &");

      machine.cutOff(cluster.pods().get(2).getSpec().getNodeName());
      put(cluster, "cart/bob", "milk");
      Time.pass(CUT);
      put(cluster, "cart/both", "later");
      assertEquals("cart/bob milk cart/both later cart/old deleted", cartsAt(cluster, 0));
      machine.mend();
      cluster.awaitSettled();

      for (int node = 0; node < 3; node++) {
        awaitCarts(
            cluster, node, "cart/ada tea cart/bob milk cart/both later cart/without-majority yes");
      }
      cluster.figure("leaderless, a machine cut off: all replicas have the writes of both sides");
    }
  }

  @Test
  @Tag("scale")
  void nodesComeAndGoUnseenByClients(TestCluster cluster) {
    begin(cluster, "{'shards': 1}");
    try (Clients clients = Clients.inKeyspace(cluster, CARTS)) {
      cluster.change("{'replicas': 5}");
      cluster.awaitSettled();
      cluster.change("{'replicas': 3}");
      cluster.awaitSettled();
      clients.judge().nothingFailed("leaderless, 3 to 5 to 3 nodes");
    }
  }

  @Test
  @Tag("chaos")
  void theChaosJobFindsItLinearizable(TestCluster cluster) throws Exception {
    begin(cluster, "{'shards': 1}");
    Duration duration = Duration.ofMinutes(1);
    var job =
        ChaosJob.begin(
            cluster,
            "carts-chaos",
            ChaosJobTest.settings(cluster, duration, Map.of("KEYSPACE", CARTS)));

    assertEquals(0, job.awaitEnd(duration), job::report);
    job.assertAnnounced();
    cluster.figure("leaderless, a kill every 10 s: linearizable");
  }

  private static void begin(TestCluster cluster, String spec) {
    cluster.applyAnew(spec);
    cluster.awaitSettled();
    cluster.kv(0, "keyspaces", "create", CARTS, "--mode=leaderless", "--shards=4");
  }

  private static void put(TestCluster cluster, String key, String value) {
    cluster.kv(0, "put", "--keyspace", CARTS, key, value);
  }

  private static void awaitCarts(TestCluster cluster, int node, String expected) {
    Await.until(
        "node " + node + " has all writes",
        Await.LONG,
        () -> Optional.of(cartsAt(cluster, node)).filter(found -> !found.equals(expected)));
  }

  private static String cartsAt(TestCluster cluster, int node) {
    return cluster
        .kv(node, "scan", "--keyspace", CARTS, "--r=one", "--prefix=cart/")
        .strip()
        .replaceAll("\\s+", " ");
  }
}
