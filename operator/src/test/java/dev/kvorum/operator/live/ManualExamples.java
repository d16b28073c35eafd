package dev.kvorum.operator.live;

import dev.kvorum.operator.ManualPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the examples for Kubernetes in the manual and in {@code manifests/}. */
final class ManualExamples {

  private static final String OPTIONS = "(?: +-\\S+(?: +[^-\\s]\\S*)??)* +";

  /** A Job can't be changed, so the pages delete one before they apply the next. */
  private static final Pattern KUBECTL =
      Pattern.compile(
          "\\bkubectl"
              + OPTIONS
              + "(apply|create|patch|replace|edit|set|scale|autoscale|expose|annotate|label"
              + "|rollout restart|delete job) ");

  private static final Pattern HELM =
      Pattern.compile("\\bhelm3?" + OPTIONS + "(install|upgrade|template) ");
  private static final Pattern PROGRAM = Pattern.compile("^(microk8s )?(kubectl|helm3?) ");

  /** A sentence may also only name a command, as in "after {@code kubectl scale kv}". */
  private static final Pattern WHOLE_COMMAND = Pattern.compile(" demo\\b| helm/kvorum\\b");

  /** Examples that are applied one after the other, in a namespace of their own. */
  record Sequence(String source, List<Example> examples) {}

  private ManualExamples() {}

  static List<Sequence> all() throws IOException {
    List<Sequence> all = new ArrayList<>();
    for (ManualPage page : ManualPage.all()) {
      all.addAll(of(page));
    }
    String applied =
        all.stream()
            .flatMap(sequence -> sequence.examples().stream())
            .map(Example::text)
            .collect(Collectors.joining("\n"));
    try (Stream<Path> files = Files.list(ManualPage.ROOT.resolve("manifests"))) {
      files
          .map(file -> "manifests/" + file.getFileName())
          .filter(file -> !applied.contains("-f " + file))
          .sorted()
          .map(file -> new Sequence(file, List.of(new Example.Kubectl("kubectl apply -f " + file))))
          .forEach(all::add);
    }
    return all;
  }

  /** A page is one sequence, but a KVCluster in YAML and that of the chart are other clusters. */
  private static List<Sequence> of(ManualPage page) {
    List<Sequence> sequences = new ArrayList<>();
    List<Example> ofChart = new ArrayList<>();
    List<Example> rest = new ArrayList<>();
    for (ManualPage.Code code : page.code()) {
      for (Example example : in(code)) {
        if (example instanceof Example.Manifest && YamlExamples.hasCluster(example.text())) {
          sequences.add(new Sequence(page.path() + ", a new cluster", List.of(example)));
        } else if (example.text().contains(YamlExamples.CHART_CLUSTER)) {
          ofChart.add(example);
        } else {
          rest.add(example);
        }
      }
    }
    sequences.add(new Sequence(page.path() + ", the chart's cluster", ofChart));
    sequences.add(new Sequence(page.path(), rest));
    return sequences.stream().filter(each -> !each.examples().isEmpty()).toList();
  }

  static List<Example> in(ManualPage.Code code) {
    String text = code.text();
    return switch (code.language()) {
      case "yaml", "yml" -> YamlExamples.of(text);
      case "sh" -> ShellCommands.of(text).stream().flatMap(ManualExamples::command).toList();
      case ManualPage.INLINE -> inline(text).toList();
      default ->
          isCommand(text) || text.contains("apiVersion")
              ? List.of(new Example.Unplaced(text, "its block is marked neither sh nor yaml"))
              : List.of();
    };
  }

  private static Stream<Example> inline(String text) {
    if (text.startsWith("--set ")) {
      return Stream.of(YamlExamples.chartWith(text));
    }
    return WHOLE_COMMAND.matcher(text).find() ? command(text) : Stream.empty();
  }

  private static Stream<Example> command(String text) {
    if (!isCommand(text) || ExampleExceptions.isNotRun(text)) {
      return Stream.empty();
    }
    if (!PROGRAM.matcher(text).find()) {
      return Stream.of(new Example.Unplaced(text, "it begins with neither kubectl nor helm"));
    }
    return Stream.of(
        HELM.matcher(text).find() ? new Example.Chart(text) : new Example.Kubectl(text));
  }

  private static boolean isCommand(String text) {
    return KUBECTL.matcher(text).find() || HELM.matcher(text).find();
  }
}
