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
  private final Path chart;

  private Helm(Program helm, Path scratch, Path chart) {
    this.helm = helm;
    this.scratch = scratch;
    this.chart = chart;
  }

  /**
   * Skips the test if there is no helm.
   *
   * @param scratch a directory for its output
   */
  public static Helm orSkip(Path scratch) {
    return new Helm(Program.orSkip("helm", "what the chart renders", scratch), scratch, CHART);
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
    return template(chart, options, values);
  }

  /** {@code helm template} leaves the notes out, so a copy of the chart puts them in an object. */
  String notes(String... values) throws IOException, InterruptedException {
    Path copy = copyOfChart();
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

  /**
   * Renders a copy of the chart whose lookups of clusters get an answer, as in {@code helm
   * upgrade}.
   *
   * @param cluster the KVCluster as JSON, or {@code {}} for none
   */
  Helm seeing(String cluster) throws IOException {
    Path copy = copyOfChart();
    Path file = copy.resolve("templates/_cluster.tpl");
    String lookup =
        "lookup \"kvorum.dev/v1alpha1\" \"KVCluster\" (include \"kvorum.cluster.namespace\" .) ";
    Files.writeString(
        file,
        Files.readString(file)
            .replace(lookup + ".Values.cluster.name", "fromJson `" + cluster + "`")
            .replace(lookup + "\"\"", "dict \"items\" list"));
    return new Helm(helm, scratch, copy);
  }

  private Path copyOfChart() throws IOException {
    Path copy = Files.createTempDirectory(scratch, "chart").resolve("kvorum");
    try (Stream<Path> files = Files.walk(chart)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(chart.relativize(file)));
      }
    }
    return copy;
  }

  private Program.Answer template(Path folder, List<String> options, String... values)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("template", "kvorum", folder.toString(), "-n", "kvorum-system"));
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
