package dev.kvorum.operator.observe;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoute;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.tls.CertificateProblem;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Sends requests to the first node of a cluster that answers. */
public final class ClusterNodes {
  private final KubernetesClient client;
  private final NodeAdminClient admin;
  private final AdminEndpoints endpoints;

  public ClusterNodes(KubernetesClient client, NodeAdminClient admin) {
    this.client = client;
    this.admin = admin;
    this.endpoints = new AdminEndpoints(client);
  }

  /** Throws {@link IOException} if no node answers, or the cluster is below the floor. */
  public <A> AdminResponse<A> ask(KVCluster cluster, AdminRequest<A> request) throws IOException {
    return ask(cluster, pods(cluster), request);
  }

  /** Throws {@link IOException} also if the node's answer is no success. */
  public <A> A read(KVCluster cluster, AdminRoute<Void, A> route) throws IOException {
    AdminResponse<A> response = ask(cluster, route.of());
    if (!response.isSuccess()) {
      throw new IOException(response.why());
    }
    return response.value();
  }

  /** For several requests, with the result of {@link #pods}. */
  public <A> AdminResponse<A> ask(KVCluster cluster, List<Pod> pods, AdminRequest<A> request)
      throws IOException {
    if (FloorReader.isBelowByStatus(cluster)) {
      throw new IOException(
          "the operator leaves the cluster alone until it is upgraded: see the status of KVCluster "
              + cluster.getMetadata().getName());
    }
    IOException last = new IOException("no node runs");
    for (Pod pod : pods) {
      try {
        Optional<AdminEndpoint> node = endpoints.of(cluster, pod);
        if (node.isPresent()) {
          return admin.send(node.get(), request);
        }
      } catch (IOException e) {
        last = e;
      } catch (CertificateProblem e) {
        last = new IOException(e.getMessage(), e);
      }
    }
    throw last;
  }

  /** Ready pods come first: a node that is cut off answers, but can change nothing. */
  public List<Pod> pods(KVCluster cluster) {
    return client
        .pods()
        .inNamespace(cluster.getMetadata().getNamespace())
        .withLabels(ObjectNames.selector(cluster.getMetadata().getName()))
        .list()
        .getItems()
        .stream()
        .sorted(Comparator.comparing(pod -> !PodState.isReady(pod)))
        .toList();
  }
}
