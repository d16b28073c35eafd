package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.text.SizeText;
import java.io.PrintStream;
import java.util.Locale;
import java.util.stream.Collectors;

/** Describes a backup in one line, or as JSON. */
final class BackupSummary {

  private BackupSummary() {}

  /** Also leaves the result for programs. */
  static void printVerified(
      Manifest manifest, ObjectNode result, Output output, CommandEnvironment commandEnvironment) {
    TerminationMessage.write(commandEnvironment, result);
    PrintStream out = commandEnvironment.out();
    if (output.isJson()) {
      out.println(result);
      return;
    }
    String pause =
        String.format(Locale.ROOT, "; writes waited %.1f ms", manifest.pauseMicros() / 1000.0);
    out.println(
        "%s %s is verified: %s of %s, %s%s%s%s%s%s"
            .formatted(
                manifest.kind(),
                manifest.id(),
                RowProgress.count(manifest.rows()),
                String.join(", ", manifest.keyspaceNames()),
                SizeText.rounded(manifest.bytes()),
                manifest.isSalvage() ? "" : pause,
                manifest.isIncrement() && !manifest.wholeKeyspaces().isEmpty()
                    ? "; whole: " + String.join(", ", manifest.wholeKeyspaces())
                    : "",
                manifest.notPointInTime().isEmpty()
                    ? ""
                    : "; not point-in-time: " + String.join(", ", manifest.notPointInTime()),
                manifest.incomplete().isEmpty()
                    ? ""
                    : "; lacks shards of: " + String.join(", ", manifest.incomplete()),
                manifest.leftOut().isEmpty() ? "" : "; left out: " + leftOut(manifest)));
  }

  static String leftOut(Manifest manifest) {
    return manifest.leftOut().stream()
        .map(keyspace -> keyspace.name() + " (" + keyspace.reason() + ")")
        .collect(Collectors.joining(", "));
  }

  static ObjectNode verifiedJson(Manifest manifest) {
    return json(manifest).put("state", "verified");
  }

  static ObjectNode json(Manifest manifest) {
    ObjectNode json =
        Manifest.JSON
            .createObjectNode()
            .put("id", manifest.id())
            .put("cluster", manifest.cluster())
            .put("source", manifest.source())
            .put("atMillis", manifest.atMillis())
            .put("pauseMicros", manifest.pauseMicros())
            .put("rows", manifest.rows())
            .put("bytes", manifest.bytes());
    json.set("keyspaces", Manifest.JSON.valueToTree(manifest.keyspaceNames()));
    json.set("leftOut", Manifest.JSON.valueToTree(manifest.leftOut()));
    json.put("allKeyspaces", manifest.allKeyspaces());
    json.set("notPointInTime", Manifest.JSON.valueToTree(manifest.notPointInTime()));
    if (manifest.isSalvage()) {
      json.set("incomplete", Manifest.JSON.valueToTree(manifest.incomplete()));
    }
    if (manifest.isIncrement()) {
      json.set("whole", Manifest.JSON.valueToTree(manifest.wholeKeyspaces()));
    }
    return json;
  }
}
