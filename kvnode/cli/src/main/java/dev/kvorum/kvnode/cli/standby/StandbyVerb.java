package dev.kvorum.kvnode.cli.standby;

import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.backup.BackupClient;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import dev.kvorum.kvnode.text.TimeText;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;

/** A verb of {@code kv standby}, which talks to the admin ports of the standby's cluster. */
abstract class StandbyVerb implements Runnable {
  static final String NAME_OR_ID = "The name that the standby is to get, or its id.";

  final CommandEnvironment commandEnvironment;

  @Mixin AdminTarget target;
  @Mixin Output output;

  StandbyVerb(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public final void run() {
    try (var admin = new BackupClient(target, commandEnvironment)) {
      run(admin);
    }
  }

  abstract void run(BackupClient admin);

  static List<StandbyInfo> standbys(BackupClient admin) {
    return admin.read(AdminRoutes.STANDBYS.of()).standbys();
  }

  /** A name means the keyspace that a standby has become only if no standby waits for that name. */
  static StandbyInfo find(BackupClient admin, String nameOrId) {
    List<StandbyInfo> named =
        standbys(admin).stream()
            .filter(each -> each.id().equals(nameOrId) || each.name().equals(nameOrId))
            .toList();
    List<StandbyInfo> waiting = named.stream().filter(each -> !each.isPromoted()).toList();
    if (waiting.size() > 1) {
      throw CommandFailedException.usage(
          "the standbys %s are all to get the name %s"
              .formatted(
                  waiting.stream().map(StandbyInfo::id).collect(Collectors.joining(", ")),
                  nameOrId),
          "Name one by its id. 'kv standby list' shows the time of their data.");
    }
    return Stream.concat(waiting.stream(), named.stream())
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailedException(
                    ExitCode.NOT_FOUND,
                    "there is no standby " + nameOrId,
                    "'kv standby list' shows them. Is this the standby's cluster?"));
  }

  /** Waits until the shards of a promoted standby are open, and says what it has. */
  final void reportPromoted(BackupClient admin, StandbyInfo promoted) {
    var poller = new ProgressPoller(commandEnvironment.err(), Duration.ofMillis(100));
    while (admin.read(AdminRoutes.KEYSPACE.of(promoted.id())).phase().equals("changing")) {
      if (poller.hasWaited(Duration.ofSeconds(5))) {
        poller.print("waiting for its shards to open; 'kv status' shows why\n");
      }
      poller.pause();
    }
    print(
        promoted,
        promoted.phase().equals("switched")
            ? "keyspace %s serves here, with all writes of its source".formatted(promoted.name())
            : "keyspace %s serves here, as its source was at %s"
                .formatted(promoted.name(), TimeText.date(promoted.dataAtMillis().orElseThrow())));
  }

  final void print(Record result, String line) {
    commandEnvironment.out().println(output.isJson() ? AdminJson.write(result).toString() : line);
  }
}
