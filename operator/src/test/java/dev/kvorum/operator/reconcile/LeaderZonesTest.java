package dev.kvorum.operator.reconcile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.operator.FakeAdminPort;
import dev.kvorum.operator.Samples;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@EnableKubernetesMockClient(https = false, crud = true)
class LeaderZonesTest {

  KubernetesClient client;
  KubernetesMockServer server;
  @AutoClose private FakeAdminPort node;
  private final List<String> sent = new CopyOnWriteArrayList<>();
  private int nodeAnswers = 200;

  @BeforeEach
  void startNode() throws IOException {
    node =
        new FakeAdminPort(
            "/admin/leader-zones",
            exchange -> {
              sent.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
              return new FakeAdminPort.Answer(
                  nodeAnswers,
                  nodeAnswers == 200
                      ? sent.getLast()
                      : "{\"type\":\"urn:kvorum:problem:fake\",\"detail\":\"No.\"}");
            });
    Map.of("m1", "east", "m2", "west", "m3", "east")
        .forEach((name, zone) -> client.resource(Samples.machine(name, zone)).create());
  }

  @Test
  void theClusterGetsTheMachinesOfTheZonesOnce() throws IOException {
    assertEquals(Optional.empty(), reconcile("[]", "east", "gone"));
    assertEquals(List.of("{\"zones\":[\"gone\",\"m1\",\"m3\"]}"), sent);
    sent.clear();
    assertEquals(Optional.empty(), reconcile("['m1','m3']", "east"));
    assertEquals(List.of(), sent);
  }

  @Test
  void aSpecWithoutZonesEndsThePreferenceAndAsksNothingElse() throws IOException {
    assertEquals(Optional.empty(), reconcile("null"));
    assertEquals(Optional.empty(), reconcile("['m2']"));
    assertEquals(List.of("{\"zones\":[]}"), sent);
  }

  @Test
  void aZoneWithoutPodsIsNamed() throws IOException {
    assertEquals(Reason.NO_NODE_IN_ZONE, reconcile("[]", "north").orElseThrow().reason());
  }

  @Test
  void aPassingFailureLeavesTheSpecAccepted() throws IOException {
    nodeAnswers = 503;
    assertEquals(Optional.empty(), reconcile("[]", "west"));
    assertEquals(1, sent.size());
  }

  @Test
  void aMissingRightToReadNodesIsNamed() throws IOException {
    server.expect().get().withPath("/api/v1/nodes/m3").andReturn(403, "forbidden").always();
    String why = reconcile("[]", "west").orElseThrow().because();
    assertTrue(why.contains("the right to get Kubernetes nodes"), why);
  }

  private Optional<Step.Refuse> reconcile(String preferred, String... zones) throws IOException {
    String observed =
        "{'nodes':[{'zone':'m3'},{'zone':'m2'},{'zone':'m1'},{'zone':'m1'},{'zone':'gone'}],'leaderZones':"
            + preferred
            + "}";
    return new LeaderZones(new MachineZones(client, System::nanoTime), new NodeAdminClient())
        .reconcile(
            List.of(zones),
            AdminJson.read(
                new JsonMapper().readTree(observed.replace('\'', '"')), ClusterInfo.class),
            node.endpoint());
  }
}
