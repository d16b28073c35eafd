package dev.kvorum.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads all texts in the source of the operator, and of the nodes' warnings. */
class AdviceTest {
  private static final String OPERATOR = "operator/src/main/java";
  private static final String WARNINGS =
      "kvnode/http/src/main/java/dev/kvorum/kvnode/http/overview";

  private static final Pattern TEXT = Pattern.compile("\"(?:[^\"\\\\\\n]|\\\\.)*+\"");
  private static final Pattern DELETES_DATA =
      Pattern.compile(
          "(?i)\\bdelete (pod|pvc|configmap|keys|its claim|the cluster|this one, its volumes)"
              + "|give up the data|on an empty disk|with an empty disk");

  /** Restoring volumes that are lost saves none of those that are left, so it doesn't count. */
  private static final Pattern SAVES_DATA =
      Pattern.compile("(?i)\\b(salvage|keep|enlarge|restore (ConfigMap|the backup))");

  /** A command of {@code kv}, with the plugin or {@code kubectl exec} before it, if any. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "(kubectl |-- )?\\bkv (backup \\w+|keyspaces|users|tokens|upgrade|nodes|shards|status|local|serve)\\b");

  @Test
  void noTextAdvisesDeletingDataBeforeItHasNamedTheWayToSaveIt() throws IOException {
    List<String> deleting =
        texts(OPERATOR, WARNINGS).stream().filter(DELETES_DATA.asPredicate()).toList();
    assertFalse(deleting.isEmpty());
    assertEquals(List.of(), deleting.stream().filter(AdviceTest::deletesBeforeSaving).toList());
  }

  @Test
  void restoringTheLostVolumesIsNoWayToSaveTheOthers() {
    assertTrue(
        deletesBeforeSaving(
            "restore their volumes; to begin an empty cluster, delete this one, its volumes and ConfigMap kv-bootstrap"));
  }

  private static boolean deletesBeforeSaving(String text) {
    return !SAVES_DATA.matcher(DELETES_DATA.split(text)[0]).find();
  }

  @Test
  void theOperatorNamesOnlyCommandsThatRunOnKubernetes() throws IOException {
    List<MatchResult> commands =
        texts(OPERATOR).stream().flatMap(text -> COMMAND.matcher(text).results()).toList();
    assertFalse(commands.isEmpty());
    assertEquals(
        List.of(),
        commands.stream()
            .filter(
                each ->
                    each.group(1) == null || each.group(2).matches("local|serve|backup (?!list).*"))
            .map(MatchResult::group)
            .toList());
  }

  /** Leaves out the package {@code api}: the descriptions of fields advise nothing. */
  private static List<String> texts(String... folders) throws IOException {
    List<String> texts = new ArrayList<>();
    for (String folder : folders) {
      try (Stream<Path> files = Files.walk(ManualPage.ROOT.resolve(folder))) {
        for (Path file :
            files
                .filter(Files::isRegularFile)
                .filter(each -> !each.getParent().endsWith("api"))
                .toList()) {
          String joined = Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", "");
          TEXT.matcher(joined).results().forEach(text -> texts.add(text.group()));
        }
      }
    }
    return texts;
  }
}
