package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.OutageList;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.text.TimeText;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * {@code kv outage}: shows the outages that have not counted against TTLs yet, and the last one
 * that has.
 */
@Command(
    name = "outage",
    description = {
      "Show long outages, and decide whether they count against TTLs.",
      "",
      "The time in which a cluster is off counts by itself up to outage-limit, which is 45 days by default."
          + " A longer outage may be due to a wrong date, so it deletes no key until you count it."
          + " The same holds for an outage that may only undo a step back of the date."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv outage                             the dates and keyspaces of each outage",
      "  kv outage count                       delete the keys whose TTL has ended meanwhile",
      "  kv outage dismiss                     let the keys live on as if no time had passed"
    })
public final class Outage extends AdminCommand implements Runnable {
  static final String NONE_UNDECIDED = "No outage awaits a decision.";

  private Outage(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  public static CommandLine commandLine(CommandEnvironment commandEnvironment) {
    return new CommandLine(new Outage(commandEnvironment))
        .addSubcommand(new OutageDecision.Count(commandEnvironment))
        .addSubcommand(new OutageDecision.Dismiss(commandEnvironment));
  }

  @Override
  public void run() {
    AdminAnswer<OutageList> answer =
        target.newestClient(commandEnvironment).send(AdminRoutes.OUTAGES.of());
    print(answer.json(), () -> text(answer.value()));
    requireAllShards(answer.value());
  }

  private static String text(OutageList list) {
    String table =
        (list.outages().isEmpty() ? "" : table(list.outages()) + "\n")
            + list.lastCounted().map(Outage::lastCounted).orElse("");
    if (list.undecided().isEmpty()) {
      return list.unknownShards().isEmpty() ? table + NONE_UNDECIDED + "\n" : table;
    }
    return table
        + stepBack(list)
        + """
        If today's date is wrong on the nodes, correct it. Otherwise decide:
          kv outage count     deletes the keys whose TTL has ended meanwhile
          kv outage dismiss   lets the keys live on as if no time had passed
        """;
  }

  private static String lastCounted(OutageList.Outage outage) {
    return "The last outage that counted: %s, from %s to %s, in %s.\n"
        .formatted(
            TimeText.rounded(outage.millis()),
            TimeText.date(outage.fromMillis()),
            TimeText.date(outage.toMillis()),
            String.join(", ", outage.keyspaces()));
  }

  /** A line that says why an outage may be none, or nothing. */
  static String stepBack(OutageList list) {
    return list.undecided().stream()
        .flatMap(outage -> outage.stepBackMillis().stream())
        .max(Long::compare)
        .map(TimeText::rounded)
        .map(
            "The date had gone back by %s before the undecided outage. If it has only returned, dismiss the outage.\n"
                ::formatted)
        .orElse("");
  }

  static TextTable table(List<OutageList.Outage> outages) {
    var table = new TextTable("FROM", "TO", "LENGTH", "STATE", "SHARDS", "KEYSPACES");
    for (OutageList.Outage outage : outages) {
      table.row(
          TimeText.date(outage.fromMillis()),
          TimeText.date(outage.toMillis()),
          TimeText.rounded(outage.millis()),
          outage.counting() ? "counting" : "undecided",
          String.valueOf(outage.shards().size()),
          String.join(", ", outage.keyspaces()));
    }
    return table;
  }

  static void requireAllShards(OutageList list) {
    if (!list.unknownShards().isEmpty()) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "the outages of these shards are unknown, because no leader has answered: "
              + String.join(", ", list.unknownShards()),
          "This call has changed nothing, and earlier decisions stand. Try again, or ask 'kv"
              + " status' what is wrong with the shards.");
    }
  }
}
