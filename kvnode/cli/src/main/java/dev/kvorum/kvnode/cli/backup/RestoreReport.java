package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.kvnode.cli.bulk.PrefixResult;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.text.TimeText;
import java.util.List;
import java.util.stream.Collectors;

/** Prints what a restore has done: a line for each keyspace at once, or JSON at the end. */
final class RestoreReport {

  private final CommandEnvironment commandEnvironment;
  private final Output output;
  private final BackupWarnings warnings;
  private final ArrayNode keyspaces = Manifest.JSON.createArrayNode();

  /** Lists that the JSON has only if they have members. */
  private final ObjectNode remarks = Manifest.JSON.createObjectNode();

  RestoreReport(CommandEnvironment commandEnvironment, Output output) {
    this.commandEnvironment = commandEnvironment;
    this.output = output;
    this.warnings = new BackupWarnings(commandEnvironment.err());
  }

  void only(Restore.Result<RestorePlan> result) {
    print(result);
    end(json(result), result.plan().ids());
  }

  void copied(Restore.Result<CutCopy> result) {
    println(
        "keyspace %s is a copy of %s as of %s: %s"
            .formatted(
                result.name(),
                result.plan().keyspace().name(),
                TimeText.date(result.plan().atMillis()),
                RowProgress.count(result.rows())));
    printReplaced(result);
    end(json(result));
  }

  void prefix(PrefixResult result, RestorePlan plan) {
    if (result.isEmpty()) {
      warn("no key had this prefix at that point");
    }
    println(result.text(point(plan)));
    end(result.json().put("atMillis", plan.atMillis()), plan.ids());
  }

  void warn(String text) {
    warnings.accept(text);
  }

  void add(Restore.Result<RestorePlan> result) {
    print(result);
    keyspaces.add(json(result));
  }

  void leftOut(String keyspace, String why) {
    println("keyspace %s is left out: %s".formatted(keyspace, why));
    remarks.withArrayProperty("leftOut").add(keyspace);
  }

  void fewerReplicas(List<String> names, int factor) {
    String text =
        "the replication factor of %s will be %d, as that of keyspace default: the cluster has too few nodes for that of the original";
    commandEnvironment.err().println(text.formatted(String.join(", ", names), factor));
    names.forEach(remarks.withArrayProperty("fewerReplicas")::add);
  }

  /** Has the keyspaces that this run has restored. */
  void all(List<String> backups) {
    end(Manifest.JSON.createObjectNode().set("keyspaces", keyspaces), backups);
  }

  void completedEarlier(RestoreInfo record, List<String> backups) {
    println(
        "restore %s of backup %s was completed at %s, with %s: nothing was changed"
            .formatted(
                record.name(),
                record.backup(),
                TimeText.date(record.updatedAtMillis()),
                record.keyspaces().stream()
                    .map(RestoreInfo.KeyspaceProgress::name)
                    .collect(Collectors.joining(", "))));
    all(backups);
  }

  private void print(Restore.Result<RestorePlan> result) {
    println(
        "keyspace %s is restored: %s from %s"
            .formatted(result.name(), RowProgress.count(result.rows()), point(result.plan())));
    printReplaced(result);
  }

  private void printReplaced(Restore.Result<?> result) {
    String kept =
        "the former one is kept for 7 days: 'kv keyspaces undrop %s --replace' brings it back";
    result.replaced().map(kept::formatted).ifPresent(this::println);
  }

  private static String point(RestorePlan plan) {
    Manifest first = plan.sources().getFirst().manifest();
    List<String> used = plan.needed().stream().map(source -> source.manifest().id()).toList();
    return "%s %s".formatted(first.kind(), String.join(", ", used.isEmpty() ? plan.ids() : used))
        + (first.isIncrement() ? " of " + TimeText.date(plan.atMillis()) : "")
        + (plan.gaps().isEmpty() ? "" : ", without " + plan.describeGaps());
  }

  private static ObjectNode json(Restore.Result<?> result) {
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

  private void end(ObjectNode json, List<String> backups) {
    backups.forEach(json.putArray("backups")::add);
    end(json);
  }

  private void end(ObjectNode json) {
    warnings.addListTo(json);
    json.setAll(remarks);
    if (output.isJson()) {
      commandEnvironment.out().println(json);
    }
    TerminationMessage.write(commandEnvironment, json);
  }
}
