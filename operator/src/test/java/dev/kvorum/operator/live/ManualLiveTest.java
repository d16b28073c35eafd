package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.kvorum.operator.OutOfTime;
import dev.kvorum.operator.chart.Program;
import dev.kvorum.operator.live.ManualExamples.Sequence;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies the patches, manifests and chart values of the manual as they are written. {@code
 * -Dmanual.page=zones} chooses the pages and files whose path has that pattern.
 */
@ExtendWith(K3s.class)
class ManualLiveTest {

  @TempDir Path scratch;

  @BeforeEach
  void needsTheReadersPrograms() {
    for (String program : List.of("helm", "kubectl")) {
      assumeTrue(Program.isThere(program), program + " is not on the PATH");
    }
  }

  @TestFactory
  Stream<DynamicTest> operatorTakesUpEachExample(K3s.Server server) throws IOException {
    return ManualExamples.all().stream()
        .filter(
            each -> each.source().matches(".*(" + System.getProperty("manual.page", "") + ").*"))
        .map(each -> dynamicTest(each.source(), () -> follow(server, each)));
  }

  @Test
  void patchWithAnUnknownFieldFails(K3s.Server server) {
    var misspelt =
        new Sequence(
            "a page",
            List.of(
                new Example.Kubectl(
                    "kubectl patch kv demo --type merge -p '{\"spec\":{\"shard\":8}}'")));
    String said = assertThrows(AssertionError.class, () -> follow(server, misspelt)).getMessage();
    assertTrue(said.contains("unknown field \"spec.shard\""), said);
  }

  @Test
  void apiServerTakesTheManifestsOfTheExampleApplications(K3s.Server server) throws Exception {
    try (var namespace = new ExampleNamespace(server)) {
      var shell = new ReaderShell(scratch, server.kubeconfig(), namespace.name());
      for (String name : List.of("orders", "workers", "search")) {
        shell.dryRun("kubectl apply -f \"$ROOT/examples/%s/kubernetes.yaml\"".formatted(name));
      }
    }
  }

  private void follow(K3s.Server server, Sequence sequence) throws Exception {
    try (var namespace = new ExampleNamespace(server)) {
      var shell = new ReaderShell(scratch, server.kubeconfig(), namespace.name());
      var reader = new ManualReader(sequence.source(), namespace, shell);
      for (Example example : sequence.examples()) {
        String where = "%s:%n%s%n%n".formatted(sequence.source(), example.text());
        try {
          reader.follow(example);
        } catch (OutOfTime e) {
          throw new OutOfTime(where + e.getMessage());
        } catch (AssertionError e) {
          throw new AssertionError(where + e.getMessage(), e);
        }
      }
    }
  }
}
