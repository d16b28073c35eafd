package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.ManualPage;
import dev.kvorum.operator.OutOfTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The shell of a reader of the manual, in a copy of the checkout. Each namespace that a command or
 * a file names is the test's own, and kubectl refuses unknown fields, also in a patch.
 */
final class ReaderShell {

  private static final Pattern NAMESPACE =
      Pattern.compile(
          "(?<=(?:namespace:?|-n) )(?<!create namespace )(kvorum-system|shop|default)\\b");

  /** {@code kubectl patch} has no {@code --validate}, and only warns of an unknown field. */
  private static final String PROGRAMS =
      """
      kubectl() { command kubectl --warnings-as-errors --namespace="$NAMESPACE" "$@" $OPTIONS; }
      helm() {
        local word words=()
        for word in "$@"; do
          case $word in
            helm/*) words+=("$ROOT/$word") ;;
            install | upgrade) words+=(template) ;;
            --install | --reset-then-reuse-values | --reuse-values) ;;
            *) words+=("$word") ;;
          esac
        done
        # Unlike a real upgrade, helm template gives a new cluster an ingress, which needs a choice.
        words+=(--set cluster.spec.ingress.plain=true)
        command helm "${words[@]}" --skip-tests --kube-version 1.34.0 \\
          --api-versions kvorum.dev/v1alpha1/KVCluster,kvorum.dev/v1alpha1/KVUser
      }
      helm3() { helm "$@"; }
      microk8s() { "$@"; }
      AWS_ENDPOINT_URL=unused AWS_ACCESS_KEY_ID=unused AWS_SECRET_ACCESS_KEY=unused
      """;

  private final Path directory;
  private final String namespace;

  ReaderShell(Path scratch, String kubeconfig, String namespace) throws IOException {
    this.directory = Files.createDirectory(scratch.resolve(namespace));
    this.namespace = namespace;
    Files.writeString(directory.resolve("kubeconfig"), kubeconfig);
    for (String folder : List.of("manifests", "rbac")) {
      Path copy = Files.createDirectory(directory.resolve(folder));
      try (Stream<Path> files = Files.list(ManualPage.ROOT.resolve(folder))) {
        for (Path file : files.toList()) {
          Files.writeString(copy.resolve(file.getFileName()), moved(Files.readString(file)));
        }
      }
    }
  }

  /** Runs a command with rights in the namespace alone, and returns its output. */
  String run(String command) throws IOException, InterruptedException {
    return run(command, "--as=" + namespace);
  }

  /** Lets the API server check a command, and change nothing. */
  void dryRun(String command) throws IOException, InterruptedException {
    run(command, "--dry-run=server");
  }

  private String run(String command, String options) throws IOException, InterruptedException {
    Path script = Files.writeString(directory.resolve("script"), PROGRAMS + moved(command) + "\n");
    Path out = directory.resolve("out");
    Path errors = directory.resolve("errors");
    var bash = new ProcessBuilder("bash", "-euo", "pipefail", script.toAbsolutePath().toString());
    bash.environment()
        .putAll(
            Map.of(
                "KUBECONFIG",
                "kubeconfig",
                "KUBECACHEDIR",
                "../cache",
                "ROOT",
                ManualPage.ROOT.toAbsolutePath().toString(),
                "NAMESPACE",
                namespace,
                "OPTIONS",
                options));
    bash.directory(directory.toFile()).redirectOutput(out.toFile()).redirectError(errors.toFile());
    Process process = bash.start();
    process.getOutputStream().close();
    if (!process.waitFor(Eventually.LONG.toSeconds(), TimeUnit.SECONDS)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      throw new OutOfTime("it didn't end: " + command);
    }
    String said = Files.readString(errors);
    assertTrue(process.exitValue() == 0 || ExampleExceptions.lacksOnlyKinds(said), said);
    return Files.readString(out);
  }

  private String moved(String text) {
    return NAMESPACE.matcher(text).replaceAll(namespace);
  }
}
