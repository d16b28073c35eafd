package dev.kvorum.operator.live;

import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.api.Tls;
import dev.kvorum.operator.model.PodSecuritySettings;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A namespace with an operator, in which manifests are applied unchanged and no container runs. */
final class ExampleNamespace implements AutoCloseable {

  static final String CLUSTER = "demo";

  /**
   * The reader's rights, and a default that lets each pod ask for a resource that no machine has.
   */
  private static final String RULES =
      """
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: reader}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
      subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: %s}]
      ---
      apiVersion: v1
      kind: LimitRange
      metadata: {name: nowhere}
      spec: {limits: [{type: Container, default: {%s: 1}}]}
      """;

  private final KubernetesClient client;
  private final String name;
  private final FakeKubelet kubelet;
  private final LiveOperator operator;
  private final List<HasMetadata> shared = new ArrayList<>();

  ExampleNamespace(K3s.Server server) throws IOException {
    client = server.client();
    name = server.namespace();
    client.resourceList(RULES.formatted(name, FakeKubelet.NOWHERE)).inNamespace(name).create();
    // The fake nodes have no TLS, so a pod that needs it stays pending.
    kubelet =
        new FakeKubelet(
            client,
            name,
            CLUSTER,
            pod -> PodSecuritySettings.of(pod.getSpec()).nodes() == Tls.Nodes.DISABLED);
    operator = new LiveOperator(server, name, kubelet);
  }

  String name() {
    return name;
  }

  KubernetesClient client() {
    return client;
  }

  LiveOperator operator() {
    return operator;
  }

  /** Creates an object that is in no namespace, unless it exists, and deletes it in the end. */
  void createShared(String yaml) {
    shared.add(client.resource(yaml).serverSideApply());
  }

  @Override
  public void close() throws IOException {
    operator.close();
    try {
      kubelet.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    client
        .resources(KVUser.class)
        .inNamespace(name)
        .resources()
        .forEach(
            user ->
                user.patch(
                    PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":{\"finalizers\":null}}"));
    shared.forEach(object -> client.resource(object).delete());
    client.namespaces().withName(name).delete();
  }
}
