package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.List;
import java.util.stream.Collectors;

/** Prints what a restore has done: a line for each keyspace at once, or JSON at the end. */
final class RestoreReport {

  private final CommandEnvironment commandEnvironment;
  private final Output output;
  private final ArrayNode keyspaces = Manifest.JSON.createArrayNode();
  private final ArrayNode leftOut = Manifest.JSON.createArrayNode();
  private final ArrayNode fewerReplicas = Manifest.JSON.createArrayNode();

  RestoreReport(CommandEnvironment commandEnvironment, Output output) {
    this.commandEnvironment = commandEnvironment;
    this.output = output;
  }

  void only(Restore.Result result) {
    print(result);
    end(json(result).set("backups", Manifest.JSON.valueToTree(result.plan().ids())));
  }

  void add(Restore.Result result) {
    print(result);
    keyspaces.add(json(result));
  }

  void leftOut(String keyspace) {
    println(
        "keyspace %s is left out: it has no increments, and is newer than the last full backup"
            .formatted(keyspace));
    leftOut.add(keyspace);
  }

  void fewerReplicas(List<String> names, int factor) {
    commandEnvironment
        .err()
        .println(
            "the replication factor of %s will be %d, as that of keyspace default: the cluster has too few nodes for that in the backup"
                .formatted(String.join(", ", names), factor));
    names.forEach(fewerReplicas::add);
  }

  /** Has the keyspaces that this run has restored. */
  void all(List<String> backups) {
    ObjectNode json = Manifest.JSON.createObjectNode().set("keyspaces", keyspaces);
    if (!leftOut.isEmpty()) {
      json.set("leftOut", leftOut);
    }
    end(json.set("backups", Manifest.JSON.valueToTree(backups)));
  }

  void completedEarlier(RestoreInfo record, List<String> backups) {
    println(
        "restore %s of backup %s was completed at %s, with %s: nothing was changed"
            .formatted(
                record.name(),
                record.backup(),
                BackupSummary.time(record.updatedAtMillis()),
                record.keyspaces().stream()
                    .map(RestoreInfo.KeyspaceProgress::name)
                    .collect(Collectors.joining(", "))));
    all(backups);
  }

  private void print(Restore.Result result) {
    RestorePlan plan = result.plan();
    println(
        "keyspace %s is restored: %s from %s %s%s%s"
            .formatted(
                result.name(),
                BackupSummary.rows(result.rows()),
                plan.sources().getFirst().manifest().kind(),
                String.join(", ", plan.ids()),
                plan.sources().getFirst().manifest().isIncrement()
                    ? " of " + BackupSummary.time(plan.atMillis())
                    : "",
                plan.gaps().isEmpty() ? "" : ", without " + plan.describeGaps()));
    result
        .replaced()
        .ifPresent(
            old ->
                println(
                    "the former one is kept for 7 days: 'kv keyspaces undrop %s --replace' brings it back"
                        .formatted(old)));
  }

  private static ObjectNode json(Restore.Result result) {
    ObjectNode json =
        Manifest.JSON
            .createObjectNode()
            .put("keyspace", result.name())
            .put("id", result.id())
            .put("rows", result.rows())
            .put("atMillis", result.plan().atMillis());
    result.replaced().ifPresent(old -> json.put("replaced", old));
    return json;
  }

  private void println(String line) {
    if (!output.isJson()) {
      commandEnvironment.out().println(line);
    }
  }

  private void end(ObjectNode json) {
    if (!fewerReplicas.isEmpty()) {
      json.set("fewerReplicas", fewerReplicas);
    }
    if (output.isJson()) {
      commandEnvironment.out().println(json);
    }
    TerminationMessage.write(commandEnvironment, json);
  }
}
