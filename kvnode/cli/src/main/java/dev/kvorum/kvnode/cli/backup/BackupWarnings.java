package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Prints what a user should know of a command that succeeds, and adds it to the command's JSON. */
final class BackupWarnings implements Consumer<String> {
  private final Set<String> texts = new LinkedHashSet<>();
  private final PrintStream err;

  BackupWarnings(PrintStream err) {
    this.err = err;
  }

  @Override
  public void accept(String text) {
    if (texts.add(text)) {
      err.println(text);
    }
  }

  ObjectNode addTo(ObjectNode result) {
    return texts.isEmpty() ? result : result.put("warning", String.join("; ", texts));
  }

  void addListTo(ObjectNode result) {
    texts.forEach(text -> result.withArrayProperty("warnings").add(text));
  }

  void addDamage(List<BackupName> damaged, ObjectNode result) {
    List<String> ids = damaged.stream().map(BackupName::id).toList();
    result.set("damaged", Manifest.JSON.valueToTree(ids));
    if (!ids.isEmpty()) {
      err.println(
          "these points are damaged, and so are those that build on them: "
              + String.join(", ", ids));
    }
  }
}
