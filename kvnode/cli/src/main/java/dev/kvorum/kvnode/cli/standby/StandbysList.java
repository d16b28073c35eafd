package dev.kvorum.kvnode.cli.standby;

import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.client.admin.StandbyList;
import dev.kvorum.kvnode.cli.backup.BackupClient;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.text.PrintableText;
import dev.kvorum.kvnode.text.TimeText;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** {@code kv standby list}. */
@Command(
    name = "list",
    description = "Show the standbys of this cluster, their lag, and what holds them up.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv standby list",
      "  kv standby list --json | jq '.[].lagMillis'",
      "",
      "DATA is the moment of the source that a forced promotion would give. The phases switched and forced are those of a keyspace that was promoted."
    })
final class StandbysList extends StandbyVerb {
  StandbysList(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  void run(BackupClient admin) {
    var list = new StandbyList(standbys(admin));
    commandEnvironment
        .out()
        .print(
            output.isJson()
                ? AdminJson.write(list).path("standbys") + "\n"
                : table(list.standbys()));
  }

  private static String table(List<StandbyInfo> standbys) {
    var table = new TextTable("NAME", "ID", "PHASE", "LAG", "DATA", "SOURCE");
    var remarks = new StringBuilder();
    for (StandbyInfo each : standbys) {
      table.row(
          each.name(),
          each.id(),
          each.phase(),
          each.lagMillis().map(TimeText::rounded).orElse("-"),
          each.dataAtMillis().map(TimeText::date).orElse("-"),
          "%s of cluster %s".formatted(each.source().name(), each.source().cluster()));
      Stream.concat(
              each.problem().stream(),
              each.switchFailure().map(why -> "the last switch has failed: " + why).stream())
          .forEach(
              text ->
                  remarks.append(
                      "standby %s: %s\n".formatted(each.id(), PrintableText.escaped(text))));
    }
    return table + (remarks.isEmpty() ? "" : "\n" + remarks);
  }
}
