package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.ManualPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three of five volumes are lost, and somebody without a bucket pastes the manual's steps. */
@OnKubernetes
@Tag("backup")
class SalvageByHandTest {
  private static final ManualPage PAGE = new ManualPage("docs/reference/salvage-by-hand.md");
  private static final String JOB_TO_BUCKET = "manifests/43-salvage-job.yaml";
  private static final String JOB_TO_CLAIM = "manifests/44-salvage-job-to-claim.yaml";
  private static final String CLAIM = "manifests/41-backup-claim.yaml";
  private static final Pattern VERIFIED = Pattern.compile("backup (\\S+) is verified");

  private TestCluster cluster;
  private Terminal terminal;

  @Test
  void theStepsKeepTheNameTheSecretsAndTheAcknowledgedKeys(TestCluster given, @TempDir Path scratch)
      throws Exception {
    cluster = given;
    terminal = new Terminal(cluster, scratch, Map.of());
    cluster.applyAnew("{%s}".formatted(QuorumLoss.FIVE_NODES));
    cluster.awaitSettled();
    var loss = new QuorumLoss(terminal);
    List<Integer> left = new ArrayList<>();
    List<String> oldVolumes =
        loss.survive(
            "3 of 5 volumes lost, by hand",
            () -> left.addAll(loss.loseThreeVolumes()),
            () -> {
              terminal.paste("kubectl apply -f - <<END\n%sEND".formatted(ManualPage.read(CLAIM)));
              formAnew(salvage(left));
              cluster.awaitSettled();
              assertThatDeletingAgainHarmsNothing();
            });
    List<String> cleanUp = PAGE.blocks("Delete the old volumes", "sh");
    String listed = terminal.paste(cleanUp.getFirst());
    for (String name : oldVolumes) {
      assertTrue(Pattern.compile(name + " +Released").matcher(listed).find(), listed);
      terminal.paste(cleanUp.getLast().replace("NAME", name));
    }
    loss.awaitDeleted(oldVolumes);
  }

  /** Returns the ids of the backups. The Job is edited for each claim, as the page says. */
  private List<String> salvage(List<Integer> nodes) throws IOException, InterruptedException {
    var printed = new StringBuilder();
    for (String block : PAGE.blocks("Save the data", "sh")) {
      if (!block.contains(JOB_TO_BUCKET)) {
        printed.append(terminal.paste(block));
        continue;
      }
      for (int node : nodes) {
        String job =
            ManualPage.read(JOB_TO_CLAIM)
                .replace("data-demo-0", "data-demo-" + node)
                .replace("demo", TestCluster.NAME)
                .replaceAll("image: .*", "image: " + cluster.settings().backupImage());
        Path edited = Files.writeString(terminal.scratch().resolve("job.yaml"), job);
        terminal.paste(block.replace(JOB_TO_BUCKET, edited.toString()));
      }
    }
    List<String> ids = VERIFIED.matcher(printed).results().map(found -> found.group(1)).toList();
    assertEquals(nodes.size(), ids.size(), printed::toString);
    String list = terminal.paste("kubectl kv backup list --claim demo-backups");
    assertTrue(list.contains("lacks shards"), list);
    return ids;
  }

  /** The later id comes first, though the cluster records the restore by the earlier one. */
  private void formAnew(List<String> ids) throws IOException, InterruptedException {
    List<String> sorted = ids.stream().sorted().toList();
    terminal.paste(
        String.join("\n", PAGE.blocks("Form the cluster anew", "sh"))
            .replace("20261229T020000Z-5f0c", sorted.getLast())
            .replace("20261229T020100Z-77d1", sorted.getFirst())
            .replaceAll("\\{\"url\".*?}", "{\"claimName\":\"demo-backups\"}"));
  }

  private void assertThatDeletingAgainHarmsNothing() throws IOException, InterruptedException {
    String list = "kubectl get pvc,configmap,kvrestore -o name";
    String before = terminal.paste(list);
    terminal.paste(
        PAGE.blocks("Form the cluster anew", "sh").stream()
            .filter(block -> block.contains("kubectl delete"))
            .findFirst()
            .orElseThrow());
    assertEquals(before, terminal.paste(list));
  }
}
