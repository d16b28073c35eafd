package dev.kvorum.operator.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.ManualPage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's search for amounts that an earlier CRD admitted, and this one refuses. */
class UpgradeCheckTest {
  private static final String CLUSTERS =
      """
      {"items": [
        {"metadata": {"namespace": "shop", "name": "plain"}, "spec": {}},
        {"metadata": {"namespace": "shop", "name": "sound"},
         "spec": {"resources": {"requests": {"cpu": "250m", "memory": "1.5Gi"}, "limits": {"cpu": 2, "memory": "2e9"}}}},
        {"metadata": {"namespace": "shop", "name": "wrong"},
         "spec": {"resources": {"requests": {"cpu": " 1"}}, "backup": {"resources": {"limits": {"memory": "2GB"}}}}}]}
      """;

  @TempDir Path scratch;

  @Test
  void theCommandListsOnlyTheAmountsThatAreNoQuantities() throws Exception {
    String command =
        new ManualPage("docs/operate/upgrading-older.md")
            .blocks("Amounts in old KVClusters", "sh").stream()
                .filter(block -> block.contains("| jq"))
                .findFirst()
                .orElseThrow();
    String filter = command.substring(command.indexOf('\'') + 1, command.lastIndexOf('\''));
    Path clusters = Files.writeString(scratch.resolve("clusters.json"), CLUSTERS);
    assertEquals(
        new Program.Answer(0, "shop/wrong: cpu is \" 1\"\nshop/wrong: memory is \"2GB\"\n", ""),
        Program.orSkip("jq", "what the command finds", scratch)
            .run(List.of("-r", filter, clusters.toString())));
  }
}
