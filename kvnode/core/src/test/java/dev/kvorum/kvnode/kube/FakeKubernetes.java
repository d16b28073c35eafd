package dev.kvorum.kvnode.kube;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.NonDeletingOperation;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.server.mock.KubernetesMixedDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import java.util.HashMap;
import java.util.Map;

/** A fake API server with the pods and ConfigMaps that a node reads. */
public final class FakeKubernetes implements AutoCloseable {

  public static final String NAMESPACE = "here";
  public static final String CLUSTER = "demo";

  private static final int TIMEOUT_MILLIS = 60_000;

  private final KubernetesMockServer server;
  private final KubernetesClient admin;

  public FakeKubernetes() {
    var responses =
        new HashMap<
            io.fabric8.mockwebserver.ServerRequest,
            java.util.Queue<io.fabric8.mockwebserver.ServerResponse>>();
    server =
        new KubernetesMockServer(
            new Context(),
            new MockWebServer(),
            responses,
            new KubernetesMixedDispatcher(responses),
            false);
    server.init();
    admin =
        new KubernetesClientBuilder()
            .withConfig(patient(access()))
            .withHttpClientFactory(new JdkHttpClientFactory())
            .build();
  }

  /** On a busy machine this server needs seconds for its first response. */
  private static Config patient(Config access) {
    return new ConfigBuilder(access)
        .withConnectionTimeout(TIMEOUT_MILLIS)
        .withRequestTimeout(TIMEOUT_MILLIS)
        .build();
  }

  public String url() {
    return server.url("/");
  }

  Config access() {
    return new ConfigBuilder(Config.empty()).withMasterUrl(url()).withNamespace("another").build();
  }

  KubernetesApi api(KubeCluster cluster) {
    return new KubernetesApi(KubernetesApi.client(access()), cluster);
  }

  public void pod(String name, String host) {
    pod(name, host, CLUSTER, "Running");
  }

  /** Creates or replaces a pod. */
  void pod(String name, String host, String cluster, String phase) {
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withName(name)
            .withNamespace(NAMESPACE)
            .withLabels(
                Map.of("kvorum.dev/cluster", cluster, "app.kubernetes.io/component", "node"))
            .endMetadata()
            .withNewStatus()
            .withPhase(phase)
            .withPodIP(host)
            .endStatus()
            .build();
    admin.pods().inNamespace(NAMESPACE).withName(name).delete();
    create(pod);
  }

  public void record(String json) {
    create(
        new ConfigMapBuilder()
            .withNewMetadata()
            .withName(CLUSTER + "-bootstrap")
            .withNamespace(NAMESPACE)
            .endMetadata()
            .withData(Map.of("cluster.json", json))
            .build());
  }

  /** The client repeats a request whose answer is lost, and the repeat finds the object. */
  private void create(HasMetadata object) {
    admin.resource(object).inNamespace(NAMESPACE).createOr(NonDeletingOperation::update);
  }

  public void forgetRecord() {
    admin.configMaps().inNamespace(NAMESPACE).withName(CLUSTER + "-bootstrap").delete();
  }

  /** Refuses lists of pods, as for a service account without a role. */
  void refuseLists(String namespace) {
    server
        .expect()
        .get()
        .withPath(
            "/api/v1/namespaces/"
                + namespace
                + "/pods?labelSelector=kvorum.dev%2Fcluster%3Ddemo%2Capp.kubernetes.io%2Fcomponent%3Dnode")
        .andReturn(403, "{\"kind\":\"Status\",\"code\":403,\"message\":\"pods is forbidden\"}")
        .always();
  }

  @Override
  public void close() {
    admin.close();
    server.destroy();
  }
}
