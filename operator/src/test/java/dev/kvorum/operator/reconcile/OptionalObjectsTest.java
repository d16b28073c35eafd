package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.plan.Evictions;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Objects that pods can run without: a failure of one doesn't keep others from being applied. */
@EnableKubernetesMockClient(https = false)
class OptionalObjectsTest {

  private static final String APPLY = "?fieldManager=kvorum-operator&force=true";
  private static final String SERVICE = "/api/v1/namespaces/default/services/kv";
  private static final String POLICY =
      "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies/kv";
  private static final String BUDGET = "/apis/policy/v1/namespaces/default/poddisruptionbudgets/kv";

  KubernetesMockServer api;
  KubernetesClient client;
  private OptionalObjects optionalObjects;

  @BeforeEach
  void begin() {
    ServerSideApply serverSideApply = new ServerSideApply(client);
    optionalObjects =
        new OptionalObjects(
            client, serverSideApply, new OptionalKinds(client, serverSideApply, () -> 0));
  }

  @Test
  @Tag("slow")
  void eachIsTriedAndEachFailureIsTold() throws IOException {
    answer(SERVICE, 200, "{\"apiVersion\":\"v1\",\"kind\":\"Service\"}");
    answer(POLICY, 422, status(422, "no such port"));
    answer(BUDGET, 500, status(500, "failed calling webhook"));
    List<Step.Refuse> undone = new ArrayList<>(optionalObjects.reconcile(cluster()));
    optionalObjects
        .budget(cluster(), 3, new Evictions(Optional.empty(), new TreeSet<>()))
        .ifPresent(undone::add);
    assertEquals(
        List.of(
            "ApplyRefused NetworkPolicy kv is refused by the API server: no such port",
            "ApplyFailed PodDisruptionBudget couldn't be applied, and is tried again: failed"
                + " calling webhook"),
        undone.stream().map(each -> each.reason().word() + " " + each.because()).toList());
  }

  @Test
  void serviceOfAnApplicationIsLeftAlone() throws IOException {
    api.expect()
        .get()
        .withPath(SERVICE)
        .andReturn(
            200,
            "{\"apiVersion\":\"v1\",\"kind\":\"Service\",\"metadata\":{\"name\":\"kv\",\"namespace\":\"default\"}}")
        .always();
    answer(POLICY, 200, "{\"apiVersion\":\"networking.k8s.io/v1\",\"kind\":\"NetworkPolicy\"}");
    List<Step.Refuse> undone = optionalObjects.reconcile(cluster());
    assertEquals(List.of("NameTaken"), undone.stream().map(each -> each.reason().word()).toList());
  }

  private void answer(String path, int code, String body) {
    api.expect().patch().withPath(path + APPLY).andReturn(code, body).always();
  }

  private static String status(int code, String message) {
    return "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"status\":\"Failure\",\"code\":%d,\"message\":\"%s\"}"
        .formatted(code, message);
  }

  private static KVCluster cluster() throws IOException {
    return Serialization.unmarshal(
        Files.readString(Path.of("src/test/resources/model/plain.yaml")), KVCluster.class);
  }
}
