package dev.kvorum.operator;

import java.time.Duration;
import java.util.Optional;
import org.testcontainers.k3s.K3sContainer;
import org.testcontainers.utility.DockerImageName;

/** Starts k3s in a container. {@code -Dk3s.image=…} or {@code K3S_IMAGE} names another image. */
public final class K3sContainers {

  private static final String DEFAULT_IMAGE = "rancher/k3s:v1.34.1-k3s1";

  private K3sContainers() {}

  /** Returns when the API server answers; the machine may not be ready yet. */
  public static K3sContainer start() {
    var container = new K3sContainer(image()).withStartupTimeout(Duration.ofMinutes(10));
    container.start();
    return container;
  }

  private static DockerImageName image() {
    String image =
        Optional.ofNullable(System.getProperty("k3s.image"))
            .or(() -> Optional.ofNullable(System.getenv("K3S_IMAGE")))
            .orElse(DEFAULT_IMAGE);
    return DockerImageName.parse(image).asCompatibleSubstituteFor("rancher/k3s");
  }
}
