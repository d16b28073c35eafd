package dev.kvorum.operator.e2e;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Takes the commands of the manual for a test's cluster. They run in the checkout's root, with the
 * plugin on the PATH, and only the name {@code demo} is replaced.
 */
record Terminal(TestCluster cluster, Path scratch, Map<String, String> variables) {

  private static final String SCRIPT =
      """
      cd ..
      PATH=$PWD/kvnode/bin:$PATH
      kubectl config view --raw --flatten > '%1$s'
      export KUBECONFIG='%1$s'
      kubectl config set-context --current --namespace=%2$s
      %3$s
      """;

  /** Returns what the commands print. */
  String paste(String lines) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("env"));
    variables.forEach((name, value) -> command.add(name + "=" + value));
    String script =
        SCRIPT.formatted(
            scratch.resolve("kubeconfig"),
            cluster.namespace(),
            lines.replaceAll("\\bdemo\\b", TestCluster.NAME));
    command.addAll(List.of("bash", "-euo", "pipefail", "-c", script));
    return Command.run(command);
  }
}
