package dev.kvorum.kvnode.kube;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.BootstrapRecord.Member;
import dev.kvorum.kvnode.peer.PeerAddress;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(600)
@Tag("slow")
class PodDiscoveryTest {

  private static final KubeCluster CLUSTER =
      new KubeCluster(FakeKubernetes.NAMESPACE, FakeKubernetes.CLUSTER);
  private static final PeerAddress SELF = new PeerAddress("10.0.0.1", 7080);

  @Test
  void findsThePodsOfItsClusterThatRunOrWillRun() {
    try (var kubernetes = new FakeKubernetes()) {
      kubernetes.pod("demo-0", "10.0.0.1");
      kubernetes.pod("demo-1", "10.0.0.2", "demo", "Pending");
      kubernetes.pod("demo-2", "10.0.0.3", "demo", "Failed");
      kubernetes.pod("other-0", "10.0.0.4", "other", "Running");
      kubernetes.pod("demo-3", null);
      try (var podDiscovery = discovery(kubernetes)) {
        Await.until("it sees the other pod", () -> hosts(podDiscovery).equals(Set.of("10.0.0.2")));
        kubernetes.pod("demo-3", "10.0.0.5");
        Await.until(
            "and a new one", () -> hosts(podDiscovery).equals(Set.of("10.0.0.2", "10.0.0.5")));
      }
    }
  }

  @Test
  void aChangeIsSeenByTheWatchAtOnceThoughListsAreSeldom() {
    try (var kubernetes = new FakeKubernetes()) {
      kubernetes.record(text(record()));
      kubernetes.pod("demo-1", "10.0.0.2");
      try (var podDiscovery = discovery(kubernetes)) {
        Await.until("it is calm", () -> podDiscovery.record().isPresent());
        long begun = System.nanoTime();
        for (int pod = 3; pod < 8; pod++) {
          String host = "10.0.0." + pod;
          kubernetes.pod("demo-1", host);
          Await.until("its new address is known", () -> hosts(podDiscovery).equals(Set.of(host)));
        }
        long seconds = Duration.ofNanos(System.nanoTime() - begun).toSeconds();
        assertTrue(seconds < 60, () -> "lists alone take 100 s for five changes, not " + seconds);
      }
    }
  }

  @Test
  void waitsForTheRecordAndRemembersItWhenItIsGone() {
    try (var kubernetes = new FakeKubernetes();
        var podDiscovery = discovery(kubernetes)) {
      assertEquals(Optional.empty(), podDiscovery.record());
      kubernetes.record("{\"format\":1}");
      Await.until(
          "a useless one is complained of",
          () -> podDiscovery.apiError().filter(words -> words.contains("no usable")).isPresent());
      kubernetes.forgetRecord();
      kubernetes.record(text(record()));
      Await.until("it is read", () -> podDiscovery.record().equals(Optional.of(record())));
      assertEquals(Optional.empty(), podDiscovery.apiError());
      kubernetes.forgetRecord();
      kubernetes.pod("demo-1", "10.0.0.2");
      Await.until("it has looked again", () -> hosts(podDiscovery).equals(Set.of("10.0.0.2")));
      assertEquals(Optional.of(record()), podDiscovery.record());
    }
  }

  @Test
  void aMissingRightIsSaidAndTriedAgain() {
    try (var kubernetes = new FakeKubernetes()) {
      kubernetes.refuseLists("elsewhere");
      var wrong = new KubeCluster("elsewhere", "demo");
      try (var podDiscovery =
          new PodDiscovery(wrong, SELF, () -> kubernetes.api(wrong), _ -> List.of()).begin()) {
        Await.until(
            "it says why",
            () -> podDiscovery.apiError().filter(words -> words.contains("forbidden")).isPresent());
        assertEquals(List.of(), podDiscovery.peers());
      }
    }
  }

  @Test
  void aWrongNamespaceHasNothing() {
    try (var kubernetes = new FakeKubernetes()) {
      kubernetes.pod("demo-1", "10.0.0.2");
      kubernetes.record(text(record()));
      var wrong = new KubeCluster("elsewhere", "demo");
      try (var podDiscovery =
          new PodDiscovery(wrong, SELF, () -> kubernetes.api(wrong), _ -> List.of())) {
        podDiscovery.poll();
        assertEquals(List.of(), podDiscovery.peers());
        assertEquals(Optional.empty(), podDiscovery.record());
      }
    }
  }

  @Test
  void whileTheApiIsSilentTheServicesNameStandsIn() throws IOException {
    try (var kubernetes = new FakeKubernetes();
        var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      kubernetes.pod("demo-1", "10.0.0.2");
      Config nobody =
          new ConfigBuilder(Config.empty())
              .withMasterUrl("http://127.0.0.1:" + silent.getLocalPort())
              .build();
      var asked = new AtomicReference<>("");
      try (var podDiscovery =
          new PodDiscovery(
                  CLUSTER,
                  SELF,
                  () -> new KubernetesApi(KubernetesApi.client(nobody), CLUSTER),
                  host -> {
                    asked.set(host);
                    return List.of("10.0.0.1", "10.0.0.9");
                  })
              .begin()) {
        Await.until("it asks elsewhere", () -> hosts(podDiscovery).equals(Set.of("10.0.0.9")));
        assertEquals("demo-peers.here.svc", asked.get());
        Await.until("it complains of the API", () -> podDiscovery.apiError().isPresent());
        assertEquals(Set.of("10.0.0.9"), hosts(podDiscovery));
      }
    }
  }

  @Test
  void knownPeersAndTheRecordSurviveAnApiServerOutage() {
    var kubernetes = new FakeKubernetes();
    try (var podDiscovery = discovery(kubernetes)) {
      kubernetes.pod("demo-1", "10.0.0.2");
      kubernetes.record(text(record()));
      Await.until(
          "all is seen",
          () -> !podDiscovery.peers().isEmpty() && podDiscovery.record().isPresent());
      kubernetes.close();
      Await.until("it complains", () -> podDiscovery.apiError().isPresent());
      assertEquals(Set.of("10.0.0.2"), hosts(podDiscovery));
      assertEquals(Optional.of(record()), podDiscovery.record());
    }
  }

  private static PodDiscovery discovery(FakeKubernetes kubernetes) {
    return new PodDiscovery(CLUSTER, SELF, () -> kubernetes.api(CLUSTER), _ -> List.of()).begin();
  }

  private static Set<String> hosts(PodDiscovery podDiscovery) {
    return Set.copyOf(podDiscovery.peers().stream().map(PeerAddress::host).toList());
  }

  private static BootstrapRecord record() {
    return new BootstrapRecord(
        BootstrapRecord.FORMAT,
        new UUID(1, 2),
        List.of(new Member(0, 7, "10.0.0.1:7080")),
        4,
        1,
        EngineKind.MEMORY);
  }

  private static String text(BootstrapRecord record) {
    return new String(MetaJson.encode(record), StandardCharsets.UTF_8);
  }
}
