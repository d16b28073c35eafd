package dev.kvorum.kvnode.cli.standby;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.kvnode.cli.backup.BackupClient;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.text.PrintableText;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kv standby switch}: asks the copier for a planned switch, and waits for its end. */
@Command(
    name = "switch",
    description = "Retire the source and promote its standby, without losing a write.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv standby switch orders",
      "",
      "The running copier compares both sides, which takes a while with much data. Then writes pause for a few seconds. If that fails, the source serves as before. An interrupt ends only the wait."
    })
final class StandbySwitch extends StandbyVerb {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  @Parameters(paramLabel = "NAME", description = NAME_OR_ID)
  private String name;

  StandbySwitch(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  void run(BackupClient admin) {
    StandbyInfo before = find(admin, name);
    StandbyInfo asked =
        before.isPromoted() || before.phase().equals("promoting")
            ? before
            : admin.read(
                AdminRoutes.SWITCH_TO_STANDBY
                    .of(before.id())
                    .withParameter("after", before.switches()));
    StandbyInfo promoted =
        new ProgressPoller(commandEnvironment.err(), POLL_INTERVAL)
            .until(poller -> oncePromoted(find(admin, asked.id()), asked, poller));
    if (!promoted.phase().equals("switched")) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "standby %s was promoted by force, and may lack writes of its source"
              .formatted(promoted.id()),
          "");
    }
    reportPromoted(admin, promoted);
  }

  private static Optional<StandbyInfo> oncePromoted(
      StandbyInfo now, StandbyInfo asked, ProgressPoller poller) {
    if (now.isPromoted() || now.switches() < asked.switches()) { // a node may have an old map
      return Optional.of(now).filter(StandbyInfo::isPromoted);
    }
    if (now.switchFailure().isPresent()) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "the switch has failed: " + now.switchFailure().get(),
          "Nothing was lost. 'kv keyspaces list' in the source's cluster shows that it serves.");
    }
    boolean isStuck =
        now.phase().equals("promoting")
            && now.lagMillis().orElse(0L) > 2 * Standby.LAG_MAX.toMillis();
    if (now.phase().equals("stalled") || isStuck) {
      throw new CommandFailedException(
          ExitCode.UNKNOWN,
          "the switch has stalled: " + now.problem().orElse("the promotion doesn't end"),
          "The source serves again by itself, unless it is retired. In that case a running copier completes the switch.");
    }
    poller.print(
        now.problem()
            .map(why -> "%s: %s\n".formatted(now.phase(), PrintableText.escaped(why)))
            .orElse(
                now.phase().equals("switching")
                    ? "switching: the copier compares both sides, and only then pauses the writes; its log shows the step\n"
                    : now.phase() + "\n"));
    return Optional.empty();
  }
}
