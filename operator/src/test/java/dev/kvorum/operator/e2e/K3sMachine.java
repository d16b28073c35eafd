package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.K3sContainers;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.k3s.K3sContainer;
import org.testcontainers.utility.MountableFile;

/** A Kubernetes of one machine in a container. It brings its own kubectl, but no ingress. */
final class K3sMachine implements AutoCloseable {

  private static final String COPIES = "/tmp/kvorum/";

  private final K3sContainer container = K3sContainers.start();
  private final KubernetesClient client =
      new KubernetesClientBuilder()
          .withConfig(Config.fromKubeconfig(container.getKubeConfigYaml()))
          .build();

  KubernetesClient client() {
    return client;
  }

  /** Gives the machine the images of this archive. */
  void load(Path archive) throws IOException, InterruptedException {
    Await.found(
        "the machine is ready",
        () -> client.nodes().list().getItems().stream().filter(Readiness::isNodeReady).findAny());
    run("ctr", "-n", "k8s.io", "images", "import", copy(archive));
  }

  void installChart(String operatorImage, Path scratch) throws IOException, InterruptedException {
    Path kubeconfig = Files.createTempFile(scratch, "kubeconfig", ""); // only its owner may read it
    Files.writeString(kubeconfig, container.getKubeConfigYaml());
    Release.install(operatorImage, kubeconfig);
  }

  /** Installs the operator as "Without Helm" in docs/operate/install-operator.md does. */
  void applyManifests() throws IOException, InterruptedException {
    String manifests = copy(Path.of("../manifests"));
    String rbac = copy(Path.of("../rbac"));
    for (String name :
        List.of(
            "00-crd",
            "00-keyspace-crd",
            "00-restore-crd",
            "00-standby-crd",
            "00-user-crd",
            "01-namespace")) {
      run("kubectl", "apply", "-f", manifests + "/" + name + ".yaml");
    }
    run("kubectl", "apply", "-f", rbac, "-l", "app.kubernetes.io/name=kvorum-operator");
    run("kubectl", "apply", "-f", manifests + "/10-operator.yaml");
  }

  /** Copies a file or a folder to the machine, and returns its path there. */
  private String copy(Path path) {
    String there = COPIES + path.getFileName();
    container.copyFileToContainer(MountableFile.forHostPath(path), there);
    return there;
  }

  private void run(String... words) throws IOException, InterruptedException {
    ExecResult result = container.execInContainer(words);
    assertEquals(
        0, result.getExitCode(), () -> String.join(" ", words) + ": " + result.getStderr());
  }

  @Override
  public void close() {
    client.close();
    container.stop();
  }
}
