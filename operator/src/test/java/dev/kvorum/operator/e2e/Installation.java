package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.operator.e2e.TestCluster.Spare;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The Kubernetes of a run and its operator: the one that runs already, or one from the chart, which
 * is uninstalled at the end.
 */
final class Installation implements AutoCloseable {

  private static final Map<String, String> OPERATOR =
      Map.of("app.kubernetes.io/name", "kvorum-operator");

  private final KubernetesClient client;
  private final RunSettings runSettings;
  private final boolean own;
  private Optional<Spare> spare = Optional.empty();

  private Installation(KubernetesClient client, RunSettings runSettings, boolean own) {
    this.client = client;
    this.runSettings = runSettings;
    this.own = own;
  }

  static Installation begin() throws IOException, InterruptedException {
    RunSettings runSettings = RunSettings.given();
    KubernetesClient client =
        new KubernetesClientBuilder().withConfig(Config.autoConfigure(null)).build();
    boolean there = deployment(client).isPresent();
    if (!there) {
      Release.install(runSettings.operatorImage());
    }
    var installation = new Installation(client, runSettings, !there);
    installation.awaitOperator();
    return installation;
  }

  /** The operator that is installed already on the Kubernetes of this client. */
  static Installation found(KubernetesClient client) {
    return new Installation(client, RunSettings.given(), false);
  }

  KubernetesClient client() {
    return client;
  }

  RunSettings settings() {
    return runSettings;
  }

  /** Keeps a cluster after its test for the next one. */
  void keep(Spare cluster) {
    spare = Optional.of(cluster);
  }

  /** Returns the kept cluster if it was applied with the same text; otherwise deletes it. */
  Optional<Spare> takeSpare(String words) {
    if (spare.filter(kept -> kept.words().equals(words)).isEmpty()) {
      dropSpare();
    }
    Optional<Spare> taken = spare;
    spare = Optional.empty();
    return taken;
  }

  void dropSpare() {
    spare.ifPresent(kept -> TestCluster.remove(client, kept.namespace()));
    spare = Optional.empty();
  }

  /** Skips the test if the operator was there before this run. */
  void ownOrSkip() {
    assumeTrue(own, "the operator was there before this run, which leaves it as it is");
  }

  /** All pods of the operator. */
  List<Pod> operators() {
    return client.pods().inAnyNamespace().withLabels(OPERATOR).list().getItems();
  }

  /** The pod of the leading operator, by the Lease; empty while none leads. */
  Optional<Pod> leadingOperator() {
    return deployment(client)
        .map(found -> found.getMetadata().getNamespace())
        .map(namespace -> client.leases().inNamespace(namespace).withName("kvorum-operator").get())
        .flatMap(lease -> Optional.ofNullable(lease.getSpec().getHolderIdentity()))
        .flatMap(
            holder ->
                operators().stream()
                    .filter(pod -> pod.getMetadata().getName().equals(holder))
                    .findFirst());
  }

  /** Sets the number of the operator's pods, waits for them, and returns the former number. */
  int scaleOperator(int replicas) {
    Deployment found = deployment(client).orElseThrow();
    client.apps().deployments().resource(found).scale(replicas);
    Await.until(
        "the operator has %d pods".formatted(replicas),
        Await.LONG,
        () ->
            Optional.of(operators().size()).filter(pods -> pods != replicas).map(String::valueOf));
    return found.getSpec().getReplicas();
  }

  /** Waits until all replicas are available. Fails at once if no operator is installed. */
  void awaitOperator() {
    Await.until(
        "all replicas of the operator are available",
        Await.LONG,
        () ->
            deployment(client)
                .map(
                    found -> {
                      int wanted = found.getSpec().getReplicas();
                      Integer available = found.getStatus().getAvailableReplicas();
                      return available != null && available >= wanted
                          ? Optional.<String>empty()
                          : Optional.of("%s of %d".formatted(available, wanted));
                    })
                .orElseThrow(() -> new AssertionError("no operator is installed any more")));
  }

  @Override
  public void close() throws IOException, InterruptedException {
    dropSpare();
    if (own) {
      Release.uninstall();
    }
    client.close();
  }

  private static Optional<Deployment> deployment(KubernetesClient client) {
    return client
        .apps()
        .deployments()
        .inAnyNamespace()
        .withLabels(OPERATOR)
        .list()
        .getItems()
        .stream()
        .findFirst();
  }
}
