package dev.kvorum.operator.chart;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code helm} on the chart. */
public final class Helm {

  private final Program helm;

  private Helm(Program helm) {
    this.helm = helm;
  }

  /**
   * Skips the test if there is no helm.
   *
   * @param scratch a directory for its output
   */
  public static Helm orSkip(Path scratch) {
    return new Helm(Program.orSkip("helm", "what the chart renders", scratch));
  }

  public static boolean isThere() {
    return Program.isThere("helm");
  }

  /**
   * Renders the chart as if the CRD were installed, with default values except for these: {@code
   * name=value}. It doesn't connect to Kubernetes.
   */
  Program.Answer template(String... values) throws IOException, InterruptedException {
    return template(
        List.of("--api-versions", "kvorum.dev/v1alpha1/KVCluster,kvorum.dev/v1alpha1/KVUser"),
        values);
  }

  Program.Answer template(List<String> options, String... values)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("template", "kvorum", "../helm/kvorum", "-n", "kvorum-system"));
    // A helm that was built without release settings assumes an old Kubernetes version.
    command.addAll(List.of("--kube-version", "1.34.0"));
    command.addAll(options);
    for (String value : values) {
      command.addAll(List.of("--set", value));
    }
    return run(command);
  }

  public Program.Answer run(List<String> arguments) throws IOException, InterruptedException {
    return helm.run(arguments);
  }
}
