package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.OutageList;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv outage count} and {@code dismiss}. Neither can be undone, so both ask first. */
abstract sealed class OutageDecision extends AdminCommand implements Runnable {
  private final AdminRequest<OutageList> request;
  private final Texts texts;

  @Option(names = "--yes", description = "Don't ask.")
  private boolean isConfirmed;

  /**
   * @param word what the user types to consent to the {@code effect}
   */
  private record Texts(String word, String effect, String success) {}

  @Command(
      name = "count",
      description = {
        "Count the undecided outages against TTLs. This deletes keys for good.",
        "",
        "Each TTL that was set before an outage is shortened by the length of that outage. Later TTLs stay as they are. The shards do this in the background."
      },
      footerHeading = "%nExamples:%n",
      footer = {"  kv outage count", "  kv outage count --yes"})
  static final class Count extends OutageDecision {
    Count(CommandEnvironment commandEnvironment) {
      super(
          commandEnvironment,
          AdminRoutes.COUNT_OUTAGES.of().withParameter("confirm", true),
          new Texts(
              "count",
              "This deletes for good the keys whose TTL has ended in that time.",
              "All shards count the outage. 'kv outage' lists it until they have shortened all TTLs."));
    }
  }

  @Command(
      name = "dismiss",
      description = {
        "Let the undecided outages never count against TTLs.",
        "",
        "Each key keeps the rest of its TTL, as if no time had passed. You can't count these outages later."
      },
      footerHeading = "%nExamples:%n",
      footer = {"  kv outage dismiss", "  kv outage dismiss --yes"})
  static final class Dismiss extends OutageDecision {
    Dismiss(CommandEnvironment commandEnvironment) {
      super(
          commandEnvironment,
          AdminRoutes.DISMISS_OUTAGES.of(),
          new Texts(
              "dismiss",
              "Keys whose TTL has ended in that time live on, and you can't count it later.",
              "All shards have dismissed the outage. The keys keep their TTLs."));
    }
  }

  private OutageDecision(
      CommandEnvironment commandEnvironment, AdminRequest<OutageList> request, Texts texts) {
    super(commandEnvironment);
    this.request = request;
    this.texts = texts;
  }

  @Override
  public void run() {
    AdminClient client = target.newestClient(commandEnvironment);
    AdminAnswer<OutageList> before = client.send(AdminRoutes.OUTAGES.of());
    if (before.value().undecided().isEmpty()) {
      Outage.requireAllShards(before.value());
      println(before.json(), Outage.NONE_UNDECIDED);
    } else {
      if (!isConfirmed) {
        confirm(before.value());
      }
      println(client.send(request).json(), texts.success());
    }
  }

  private void confirm(OutageList list) {
    commandEnvironment.err().println(Outage.table(list.undecided()));
    commandEnvironment.err().print(Outage.stepBack(list));
    if (!list.unknownShards().isEmpty()) {
      commandEnvironment
          .err()
          .println(
              "The decision also goes to these shards, whose outages are unknown: "
                  + String.join(", ", list.unknownShards()));
    }
    commandEnvironment.confirm(texts.effect(), texts.word(), "decided");
  }
}
