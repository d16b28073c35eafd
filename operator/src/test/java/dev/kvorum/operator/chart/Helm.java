package dev.kvorum.operator.chart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs {@code helm} on the chart. */
public final class Helm {

  private static final Path CHART = Path.of("../helm/kvorum");
  private static final List<String> WITH_CRDS =
      List.of("--api-versions", "kvorum.dev/v1alpha1/KVCluster,kvorum.dev/v1alpha1/KVUser");

  private final Program helm;
  private final Path scratch;

  private Helm(Program helm, Path scratch) {
    this.helm = helm;
    this.scratch = scratch;
  }

  /**
   * Skips the test if there is no helm.
   *
   * @param scratch a directory for its output
   */
  public static Helm orSkip(Path scratch) {
    return new Helm(Program.orSkip("helm", "what the chart renders", scratch), scratch);
  }

  public static boolean isThere() {
    return Program.isThere("helm");
  }

  /**
   * Renders the chart as if the CRD were installed, with default values except for these: {@code
   * name=value}. It doesn't connect to Kubernetes.
   */
  Program.Answer template(String... values) throws IOException, InterruptedException {
    return template(WITH_CRDS, values);
  }

  Program.Answer template(List<String> options, String... values)
      throws IOException, InterruptedException {
    return template(CHART, options, values);
  }

  /** {@code helm template} leaves the notes out, so a copy of the chart puts them in an object. */
  String notes(String... values) throws IOException, InterruptedException {
    Path copy = Files.createTempDirectory(scratch, "notes").resolve("kvorum");
    try (Stream<Path> files = Files.walk(CHART)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(CHART.relativize(file)));
      }
    }
    Files.writeString(
        copy.resolve("templates/notes.yaml"),
        "notes: {{ include (print .Template.BasePath \"/NOTES.txt\") . | toJson }}");
    Program.Answer answer = template(copy, WITH_CRDS, values);
    return Yaml.documents(answer.out()).stream()
        .flatMap(each -> each.optional("notes").stream())
        .findFirst()
        .orElseThrow(() -> new IOException(answer.err()))
        .asText();
  }

  private Program.Answer template(Path chart, List<String> options, String... values)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("template", "kvorum", chart.toString(), "-n", "kvorum-system"));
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
