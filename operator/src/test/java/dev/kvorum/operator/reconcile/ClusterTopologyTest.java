package dev.kvorum.operator.reconcile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.operator.FakeAdminPort;
import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@EnableKubernetesMockClient(https = false, crud = true)
class ClusterTopologyTest {
  private static final KVCluster ZONES = Samples.cluster("topologySpread: {zones: true}");
  private static final KVCluster MACHINES = Samples.cluster("shards: 4");
  private static final String KNOWN =
      "{'machines':{'gone':'c','m1':'a','m2':''},'spreadOverZones':true}";

  KubernetesClient client;
  KubernetesMockServer server;
  @AutoClose private FakeAdminPort node;
  private ClusterTopology topology;
  private final AtomicLong now = new AtomicLong();
  private final List<String> sent = new CopyOnWriteArrayList<>();
  private volatile int nodeAnswers = 200;

  @BeforeEach
  void start() throws IOException {
    node =
        new FakeAdminPort(
            "/admin/topology",
            exchange -> {
              sent.add(
                  new String(exchange.getRequestBody().readAllBytes(), UTF_8).replace('"', '\''));
              return new FakeAdminPort.Answer(
                  nodeAnswers,
                  nodeAnswers == 200
                      ? "{\"machines\":{}}"
                      : "{\"type\":\"urn:kvorum:problem:fake\",\"detail\":\"No.\"}");
            });
    client.resource(Samples.machine("m1", "a")).create();
    client.resource(Samples.machine("m2", "")).create();
    topology = new ClusterTopology(new MachineZones(client, now::get), new NodeAdminClient());
  }

  @Test
  void onlyAChangeIsSentAndAMachineThatIsGoneKeepsItsZone() throws IOException {
    reconcile(ZONES, KNOWN);
    assertEquals(List.of(), sent);
    reconcile(MACHINES, KNOWN.replace("'m1':'a'", "'left':'b'"));
    assertEquals(List.of(KNOWN.replace("true", "false")), sent);
  }

  /** Otherwise each change would be logged as a failure, though the nodes have it. */
  @Test
  void theConfirmationCountsAsANodesAnswer() throws IOException {
    assertTrue(
        new NodeAdminClient().send(node.endpoint(), AdminRoutes.SET_TOPOLOGY.of()).isSuccess());
  }

  @Test
  void aNewLabelIsSeenAfterAWhile() throws IOException {
    reconcile(ZONES, KNOWN);
    client.resource(Samples.machine("m2", "b")).update();
    reconcile(ZONES, KNOWN);
    assertEquals(List.of(), sent);
    now.addAndGet(MachineZones.AGAIN_NANOS);
    reconcile(ZONES, KNOWN);
    assertEquals(List.of(KNOWN.replace("''", "'b'")), sent);
  }

  @Test
  void refusalsAreNamedOnlyWhereZonesAreWanted() throws IOException {
    nodeAnswers = 400;
    assertTrue(reconcile(ZONES, "{}").orElseThrow().because().endsWith("No."));
    assertEquals(Optional.empty(), reconcile(MACHINES, "{}"));
    now.addAndGet(MachineZones.AGAIN_NANOS);
    server.expect().get().withPath("/api/v1/nodes/m1").andReturn(403, "forbidden").always();
    String why = reconcile(ZONES, "{}").orElseThrow().because();
    assertTrue(why.contains("the right to get Kubernetes nodes"), why);
    assertEquals(Optional.empty(), reconcile(MACHINES, "{}"));
  }

  private Optional<Step.Refuse> reconcile(KVCluster cluster, String known) throws IOException {
    String observed =
        "{'conductorHeard':true,'nodes':[{'zone':'m1'},{'zone':'m2'},{'zone':'gone'},{'zone':''}],'topology':%s}"
            .formatted(known);
    return topology.reconcile(
        cluster,
        AdminJson.read(new JsonMapper().readTree(observed.replace('\'', '"')), ClusterInfo.class),
        node.endpoint());
  }
}
