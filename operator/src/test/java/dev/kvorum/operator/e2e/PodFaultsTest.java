package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.Time;
import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Pods, volumes and operators are deleted. Two of the tests use the engines that no other test
 * does, since the image contains only the needed parts of their libraries.
 */
@OnKubernetes
@Tag("faults")
class PodFaultsTest {

  private static final int KEYS = 20;

  /** In the first block of the largest table. */
  private static final String FLIP_BIT =
      """
      table=$(ls -S /data/kvorum/shards/rocksdb/*.sst | head -n 1)
      byte=$(od -An -tu1 -j 50 -N 1 "$table")
      printf "\\\\$(printf %o $((byte ^ 1)))" | dd of="$table" bs=1 seek=50 conv=notrunc
      """;

  /** A hundred times the gap on a quiet machine. */
  private static final Duration GAP_MAX = Duration.ofSeconds(30);

  /** The first requests after a node's start take longer than those during a pod's shutdown. */
  private static final Duration WARM_UP = Duration.ofSeconds(20);

  @Test
  void allPodsAtOnceAgainAndAgain(TestCluster cluster) {
    cluster.apply("{}");
    cluster.awaitSettled();
    var keys = new Keys(cluster);
    keys.write(KEYS);
    int times = cluster.settings().isLong() ? 20 : 3;
    Duration longest = Duration.ZERO;
    int moved = 0;
    try (Clients clients = Clients.begin(cluster, Clients.MANY, cluster.settings().perSecond())) {
      for (int time = 1; time <= times; time++) {
        Set<String> before = addresses(cluster.pods());
        Duration back = allGoAndComeBack(cluster);
        longest = longest.compareTo(back) > 0 ? longest : back;
        before.retainAll(addresses(cluster.pods()));
        moved += before.isEmpty() ? 1 : 0;
      }
      cluster.awaitSettled();
      keys.areThere(KEYS);
      clients.judge().linearizable("all pods deleted at once, " + times + " times");
    }
    cluster.figure(
        "all pods deleted at once: back by itself %d of %d times, in at most %.1f s; all addresses"
            + " changed %d times",
        times, times, longest.toMillis() / 1e3, moved);
    assertEquals(times, moved, "times that all addresses changed");
  }

  private static Duration allGoAndComeBack(TestCluster cluster) {
    long begun = System.nanoTime();
    List<Pod> before = cluster.pods();
    before.forEach(pod -> cluster.client().resource(pod).withGracePeriod(0).delete());
    Set<String> gone = uids(before);
    awaitOthers(cluster, gone);
    cluster.awaitReady();
    return Duration.ofNanos(System.nanoTime() - begun);
  }

  @Test
  void aVolumeIsDeletedWithItsPod(TestCluster cluster) {
    cluster.apply("{'engine': 'lmdb', 'config': {'dead-after': '15s'}}");
    cluster.awaitSettled();
    var keys = new Keys(cluster);
    keys.write(KEYS);
    String lost = cluster.now().getStatus().nodes().get(1).id();
    try (Clients clients = Clients.begin(cluster, Clients.MANY, cluster.settings().perSecond())) {
      long begun = System.nanoTime();
      cluster.loseVolumes(List.of(1));
      cluster.await(
          "another node has taken the lost one's place",
          now ->
              now.getStatus().nodes().size() == 3
                      && now.getStatus().nodes().stream().noneMatch(node -> lost.equals(node.id()))
                  ? Optional.empty()
                  : Optional.of(now.getStatus().nodes().toString()));
      cluster.awaitSettled();
      cluster.figure(
          "volume deleted with its pod: whole again after %d s",
          Duration.ofNanos(System.nanoTime() - begun).toSeconds());
      clients.judge().linearizable("a volume deleted with its pod");
    }
    keys.areThere(KEYS);
  }

  @Test
  void aFlippedBitHealsWithoutACommand(TestCluster cluster) {
    cluster.apply("{}");
    cluster.awaitSettled();
    var keys = new Keys(cluster);
    keys.write(KEYS);
    String id = cluster.now().getStatus().nodes().get(1).id();
    restart(cluster, 1); // RocksDB writes its tables
    cluster.exec(1, "sh", "-ec", FLIP_BIT);
    restart(cluster, 1); // and forgets its cache
    keys.at(TestCluster.address(cluster.pods().get(1))).areThere(KEYS);
    Duration took =
        cluster.await(
            "the replica is rebuilt",
            _ ->
                Optional.of(cluster.kubectl("logs", "kv-1", "--container=kvnode"))
                    .filter(log -> !log.contains("replica rebuilt")));
    cluster.awaitSettled();
    assertEquals(id, cluster.now().getStatus().nodes().get(1).id());
    assertEquals(
        0, cluster.pods().get(1).getStatus().getContainerStatuses().getFirst().getRestartCount());
    cluster.figure("a flipped bit healed %d s after the keys were read", took.toSeconds());
  }

  private static void restart(TestCluster cluster, int node) {
    Pod pod = cluster.pods().get(node);
    cluster.client().resource(pod).delete();
    awaitOthers(cluster, Set.of(pod.getMetadata().getUid()));
    cluster.awaitSettled();
  }

  @Test
  void aPodThatIsToldToGoLeavesNoGap(TestCluster cluster) {
    cluster.apply("{}");
    cluster.awaitSettled();
    int times = cluster.settings().isLong() ? 9 : 3;
    for (int time = 0; time < times; time++) {
      try (Clients clients = Clients.dense(cluster, List.of(cluster.settings().ingress()))) {
        Pod pod = cluster.pods().get(time % 3);
        String name = pod.getMetadata().getName();
        Time.pass(WARM_UP);
        long told = System.nanoTime();
        cluster.client().resource(pod).delete();
        awaitOthers(cluster, Set.of(pod.getMetadata().getUid()));
        cluster.awaitSettled();
        if (cluster.settings().isLong() || time == times - 1) {
          cluster.await("all nodes lead again", PodFaultsTest::idle);
        }
        var judged = clients.judge();
        judged.nothingFailed("%s deleted gracefully".formatted(name));
        judged.noGapOver(GAP_MAX, told, name + " deleted gracefully");
      }
    }
  }

  /** Finds a node that leads no shard. */
  private static Optional<String> idle(KVCluster now) {
    return now.getStatus().nodes().stream()
        .filter(node -> node.leaders() == null || node.leaders() == 0)
        .map(Object::toString)
        .findFirst();
  }

  @Test
  void theOperatorIsKilledInEachPhaseOfAScaleIn(TestCluster cluster) {
    cluster.apply("{'engine': 'leveldb', 'replicas': 5}");
    cluster.awaitSettled();
    try (Clients clients = Clients.begin(cluster, Clients.MANY, cluster.settings().perSecond())) {
      cluster.change("{'replicas': 3}");
      Set<String> phases = new LinkedHashSet<>();
      // Another operator leads 15 seconds after each kill.
      int killsMax = cluster.settings().isLong() ? Integer.MAX_VALUE : 3;
      cluster.await(
          "three nodes are left",
          now -> {
            var operation = now.getStatus().operation();
            String phase = operation.step() + " with " + cluster.pods().size() + " pods";
            boolean kill = phases.size() < killsMax && !operation.phase().equals("Idle");
            if (kill && phases.add(phase)) {
              cluster
                  .installation()
                  .operators()
                  .forEach(each -> cluster.client().resource(each).withGracePeriod(0).delete());
            }
            return now.getStatus().nodes().size() == 3 && operation.phase().equals("Idle")
                ? Optional.empty()
                : Optional.of(phase);
          });
      cluster.awaitSettled();
      cluster.installation().awaitOperator();
      assertEquals(3, cluster.pods().size());
      assertTrue(phases.size() >= 2, () -> "killed in " + phases);
      cluster.figure("operators killed in %d phases of a scale-in: %s", phases.size(), phases);
      clients.judge().nothingFailed("a scale-in whose operators are killed");
    }
  }

  /** Waits until three pods serve, and none of these is among them. */
  private static void awaitOthers(TestCluster cluster, Set<String> gone) {
    cluster.await(
        "three pods serve, without those that were to go",
        _ -> {
          List<Pod> now = cluster.pods();
          boolean others =
              now.size() == 3
                  && now.stream().allMatch(Readiness::isPodReady)
                  && now.stream().noneMatch(pod -> gone.contains(pod.getMetadata().getUid()));
          return others ? Optional.empty() : Optional.of(cluster.identities().toString());
        });
  }

  private static Set<String> uids(List<Pod> pods) {
    return pods.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
  }

  private static Set<String> addresses(List<Pod> pods) {
    return pods.stream()
        .map(pod -> pod.getStatus().getPodIP())
        .filter(address -> address != null && !address.isEmpty())
        .collect(Collectors.toSet());
  }
}
