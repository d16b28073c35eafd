package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.FakeAdminPort;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.NodeStatefulSet;
import dev.kvorum.operator.observe.ExpansionRefusals;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.api.model.PodListBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.http.RecordedRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The requests to the API server and to a node, and those that aren't sent after a refusal. */
@EnableKubernetesMockClient(https = false)
class StepExecutorTest {

  private static final String RECORD = "/api/v1/namespaces/default/configmaps/kv-bootstrap";
  private static final String CLAIM = "/api/v1/namespaces/default/persistentvolumeclaims/data-kv-";
  private static final String SET =
      "/apis/apps/v1/namespaces/default/statefulsets/kv?fieldManager=kvorum-operator&force=true";
  private static final String PODS =
      "/api/v1/namespaces/default/pods?labelSelector=app.kubernetes.io%2Fcomponent%3Dnode%2Ckvorum.dev%2Fcluster%3Dkv";
  private static final String POD = "/api/v1/namespaces/default/pods/kv-2";

  KubernetesMockServer api;
  KubernetesClient client;
  private Optional<StatefulSet> set = Optional.empty();
  @AutoClose private FakeAdminPort node;
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private int nodeAnswers = 200;
  private final ExpansionRefusals refusals = new ExpansionRefusals(System::nanoTime);

  @BeforeEach
  void startNode() throws IOException {
    node =
        new FakeAdminPort(
            "/",
            exchange -> {
              asked.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
              return new FakeAdminPort.Answer(
                  nodeAnswers,
                  nodeAnswers == 200
                      ? "{\"safe\":true,\"ordinal\":2}"
                      : "{\"type\":\"urn:kvorum:problem:fake\",\"reasons\":[\"shard 1 lacks entries\"]}");
            });
    // The client reads an object before it patches it.
    api.expect().get().withPath(RECORD).andReturn(200, record()).always();
  }

  @Test
  void numberIsNotedBeforeTheStatefulSetGetsIt() throws Exception {
    api.expect().patch().withPath(RECORD).andReturn(200, record()).once();
    api.expect()
        .patch()
        .withPath(SET)
        .andReturn(200, "{\"apiVersion\":\"apps/v1\",\"kind\":\"StatefulSet\"}")
        .once();
    assertEquals(StepOutcome.Phase.DONE, execute(new Step.Scale(5, "more")).phase());
    JsonNode note = body(change());
    assertEquals("5", note.at("/metadata/annotations/kvorum.dev~1nodes").asText());
    assertEquals("12", note.at("/metadata/resourceVersion").asText());
    assertEquals(5, body(change()).at("/spec/replicas").asInt());
  }

  @Test
  void volumeOfAnotherApplicationIsNotTakenByItsName() throws Exception {
    api.expect().get().withPath(CLAIM + 3).andReturn(200, claim(3)).always();
    StepOutcome stepOutcome = execute(new Step.Scale(5, "more"));
    assertEquals("NameTaken", stepOutcome.reason());
    assertTrue(stepOutcome.message().startsWith("PersistentVolumeClaim data-kv-3 exists"));
    assertNull(change());
  }

  @Test
  void numberThatCouldNotBeNotedIsNotGivenToTheStatefulSet() throws Exception {
    api.expect().patch().withPath(RECORD).andReturn(409, conflict()).once();
    assertEquals("Overtaken", execute(new Step.Scale(5, "more")).reason());
    change();
    assertNull(change());
  }

  @Test
  void aHeldClusterIsScaledWithoutItsTemplate() throws Exception {
    StatefulSet seen = NodeStatefulSet.of(cluster(), 3, new Quantity("10Gi"));
    seen.getMetadata().setResourceVersion("34");
    api.expect().patch().withPath(SET.replaceFirst("[?].*", "")).andReturn(200, seen).once();
    set = Optional.of(seen);
    assertEquals(StepOutcome.Phase.DONE, execute(new Step.ScaleUnchanged(0, "stop")).phase());
    JsonNode patch = body(change());
    assertEquals("{\"replicas\":0}", patch.path("spec").toString());
    assertEquals("34", patch.at("/metadata/resourceVersion").asText());
  }

  @Test
  void templateIsForTheNumberOfPodsThatWasSeen() throws Exception {
    api.expect()
        .patch()
        .withPath(SET)
        .andReturn(200, "{\"apiVersion\":\"apps/v1\",\"kind\":\"StatefulSet\"}")
        .always();
    KVCluster cluster = cluster();
    StepExecutor stepExecutor =
        new StepExecutor(client, new NodeAdminClient(), new ServerSideApply(client), refusals);
    StatefulSet seen = NodeStatefulSet.of(cluster, 4, new Quantity("10Gi"));
    seen.getMetadata().setResourceVersion("34");
    assertEquals(Optional.empty(), stepExecutor.refresh(cluster, seen));
    JsonNode set = body(change());
    assertEquals(4, set.at("/spec/replicas").asInt());
    assertEquals("34", set.at("/metadata/resourceVersion").asText());
    seen.getMetadata().setResourceVersion("35"); // like after every change of its status
    stepExecutor.refresh(cluster, seen);
    assertNull(change());
  }

  @Test
  void noNodeIsRestartedBesideOneThatWasEvictedSinceTheLook() throws Exception {
    Pod evicted = pod();
    evicted.getMetadata().setDeletionTimestamp("2026-01-01T00:00:00Z");
    api.expect().get().withPath(PODS).andReturn(200, list(evicted)).once();
    assertEquals("Overtaken", execute(new Step.Restart(2, Optional.of("77"), "outdated")).reason());
    assertEquals(List.of(), asked);
  }

  @Test
  void podIsDeletedWithItsPermitAndOnlyItself() throws Exception {
    api.expect().get().withPath(PODS).andReturn(200, list(pod())).once();
    api.expect().delete().withPath(POD).andReturn(200, "{}").once();
    StepOutcome stepOutcome = execute(new Step.Restart(2, Optional.of("77"), "outdated"));
    assertEquals(StepOutcome.Phase.DONE, stepOutcome.phase());
    assertEquals(List.of("POST /admin/nodes/77/permit"), asked);
    JsonNode delete = body(change());
    assertEquals("uid-2", delete.at("/preconditions/uid").asText());
  }

  @Test
  void podThatDidNotRunIsDeletedOnlyAsItWasSeen() throws Exception {
    api.expect().delete().withPath(POD).andReturn(409, conflict()).once();
    assertEquals("Overtaken", execute(new Step.Replace(2, "outdated")).reason());
    assertEquals("56", body(change()).at("/preconditions/resourceVersion").asText());
  }

  @Test
  void podIsNotDeletedWithoutItsPermit() throws Exception {
    api.expect().get().withPath(PODS).andReturn(200, list(pod())).once();
    nodeAnswers = 409;
    StepOutcome stepOutcome = execute(new Step.Restart(2, Optional.of("77"), "outdated"));
    assertEquals(StepOutcome.Phase.WAITING, stepOutcome.phase());
    assertEquals("NoPermit", stepOutcome.reason());
    assertTrue(stepOutcome.message().contains("shard 1 lacks entries"));
    assertNull(change());
  }

  @Test
  void nodeIsNotDrainedBeforeTheJournalSaysSo() throws Exception {
    api.expect().patch().withPath(RECORD).andReturn(409, conflict()).once();
    assertEquals("Overtaken", execute(new Step.Drain(4, "77", "fewer")).reason());
    assertEquals(List.of(), asked);
    api.expect().patch().withPath(RECORD).andReturn(200, record()).once();
    assertEquals(StepOutcome.Phase.DONE, execute(new Step.Drain(4, "77", "fewer")).phase());
    assertEquals(List.of("POST /admin/nodes/77/drain"), asked);
  }

  @Test
  void reshardThatTheNodesRefuseIsARefusal() throws Exception {
    nodeAnswers = 409;
    StepOutcome stepOutcome = execute(new Step.Reshard(256, "four"));
    assertEquals(StepOutcome.Phase.REFUSED, stepOutcome.phase());
    assertEquals("ShardsRefused", stepOutcome.reason());
  }

  @Test
  void nodeThatIsNotThereIsAFailureWithItsReason() throws Exception {
    node.close();
    StepOutcome stepOutcome = execute(new Step.Reshard(8, "four"));
    assertEquals(StepOutcome.Phase.FAILED, stepOutcome.phase());
    assertEquals("ReshardFailed", stepOutcome.reason());
  }

  @Test
  void volumeThatMayNotGrowIsRememberedAndTheOthersGrow() throws Exception {
    String refusal =
        "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"code\":403,\"message\":\"no"
            + " resize\"}";
    for (int ordinal = 0; ordinal < 2; ordinal++) {
      api.expect().get().withPath(CLAIM + ordinal).andReturn(200, claim(ordinal)).always();
    }
    api.expect().patch().withPath(CLAIM + 0).andReturn(403, refusal).once();
    api.expect().patch().withPath(CLAIM + 1).andReturn(200, claim(1)).once();
    StepOutcome stepOutcome = execute(new Step.Grow(new TreeSet<>(Set.of(0, 1)), 1, "smaller"));
    assertEquals(StepOutcome.Phase.REFUSED, stepOutcome.phase());
    assertEquals("GrowthRefused", stepOutcome.reason());
    assertTrue(stepOutcome.message().contains("ordinals [0]"), stepOutcome.message());
    assertTrue(stepOutcome.message().endsWith(": no resize"), stepOutcome.message());
    assertEquals(Optional.of("no resize"), refusals.of("claim-0", "10Gi"));
    assertEquals(Optional.empty(), refusals.of("claim-1", "10Gi"));
    assertTrue(change().getPath().endsWith("-0"));
    assertEquals("10Gi", body(change()).at("/spec/resources/requests/storage").asText());
  }

  @Test
  void volumeThatHasNotGrownAsksForLessOrTheApiServerSaysWhyNot() throws Exception {
    String refusal =
        "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"code\":422,\"message\":\"no"
            + " less\"}";
    for (int ordinal = 0; ordinal < 2; ordinal++) {
      api.expect().get().withPath(CLAIM + ordinal).andReturn(200, claim(ordinal)).always();
    }
    api.expect().patch().withPath(CLAIM + 0).andReturn(200, claim(0)).once();
    api.expect().patch().withPath(CLAIM + 1).andReturn(422, refusal).once();
    var bytes = new TreeMap<>(Map.of(0, (10L << 30) + (1L << 20), 1, 10_000_000_001L));
    StepOutcome stepOutcome = execute(new Step.CancelGrowth(bytes, "not yet grown"));
    assertEquals("GrowthNotCancelled", stepOutcome.reason());
    assertTrue(stepOutcome.message().contains("ordinals [1]"), stepOutcome.message());
    assertEquals(Optional.of("no less"), refusals.of("claim-1", "10Gi"));
    assertEquals("10241Mi", body(change()).at("/spec/resources/requests/storage").asText());
    assertEquals("10000000001", body(change()).at("/spec/resources/requests/storage").asText());
  }

  @Test
  void apiServerThatFailsRefusesNothing() throws Exception {
    api.expect().get().withPath(CLAIM + 0).andReturn(200, claim(0)).always();
    api.expect().patch().withPath(CLAIM + 0).andReturn(500, "{}").once();
    StepOutcome stepOutcome = execute(new Step.Grow(new TreeSet<>(Set.of(0)), 1, "smaller"));
    assertEquals(StepOutcome.Phase.FAILED, stepOutcome.phase());
    assertEquals(Optional.empty(), refusals.of("claim-0", "10Gi"));
  }

  private static KVCluster cluster() throws IOException {
    return Serialization.unmarshal(
        Files.readString(Path.of("src/test/resources/model/plain.yaml")), KVCluster.class);
  }

  private StepOutcome execute(Step step) throws IOException {
    TreeMap<Integer, Pod> pods = new TreeMap<>(Map.of(2, pod()));
    Observation observation =
        new Observation(
            new ObservedState(
                Optional.empty(),
                OptionalInt.empty(),
                new TreeMap<>(),
                new TreeMap<>(),
                Optional.empty()),
            set,
            Optional.of(record()),
            pods,
            new TreeMap<>(Map.of(0, claim(0), 1, claim(1))),
            new TreeMap<>(),
            Optional.empty(),
            Optional.of(node.endpoint()),
            Optional.empty(),
            new TreeMap<>(),
            Optional.of(List.of()));
    return new StepExecutor(client, new NodeAdminClient(), new ServerSideApply(client), refusals)
        .execute(step, cluster(), observation);
  }

  private static PodList list(Pod pod) {
    return new PodListBuilder().withItems(pod).build();
  }

  private static Pod pod() {
    return new PodBuilder()
        .withNewMetadata()
        .withName("kv-2")
        .withNamespace("default")
        .withUid("uid-2")
        .withResourceVersion("56")
        .endMetadata()
        .build();
  }

  /** The next request that isn't a GET; null if there is none. */
  private RecordedRequest change() throws InterruptedException {
    RecordedRequest request = api.takeRequest(200, TimeUnit.MILLISECONDS);
    while (request != null && request.getMethod().equals("GET")) {
      request = api.takeRequest(200, TimeUnit.MILLISECONDS);
    }
    return request;
  }

  private static PersistentVolumeClaim claim(int ordinal) {
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withName("data-kv-" + ordinal)
        .withNamespace("default")
        .withUid("claim-" + ordinal)
        .endMetadata()
        .build();
  }

  private static ConfigMap record() {
    return new ConfigMapBuilder()
        .withNewMetadata()
        .withName("kv-bootstrap")
        .withNamespace("default")
        .withResourceVersion("12")
        .endMetadata()
        .build();
  }

  private static String conflict() {
    return "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"code\":409,\"reason\":\"Conflict\"}";
  }

  private static JsonNode body(RecordedRequest request) throws IOException {
    return Serialization.yamlMapper().readTree(request.getUtf8Body());
  }
}
