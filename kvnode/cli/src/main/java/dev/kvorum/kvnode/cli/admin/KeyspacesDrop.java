package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv keyspaces drop}. */
@Command(
    name = "drop",
    description = "Drop a keyspace with all its keys. Its data is kept for a while.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv keyspaces drop sessions",
      "  kv keyspaces drop sessions --yes --keep 24h",
      "  kv keyspaces drop 3 --keep 0h         delete the data of a dropped one now",
      "",
      "'kv keyspaces undrop' restores it until its data is deleted."
    })
final class KeyspacesDrop extends AdminCommand implements Runnable {

  @Parameters(
      paramLabel = "NAME",
      description = "Name of the keyspace, or the id of a dropped one.")
  private String name;

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      defaultValue = "7d",
      description =
          "How long its data is kept, in whole hours or days, 0h to 30d. Default:"
              + " ${DEFAULT-VALUE}.")
  private String keep;

  @Option(names = "--yes", description = "Don't ask.")
  private boolean isConfirmed;

  @Mixin private LossOptions loss;

  KeyspacesDrop(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    AdminClient client = target.newestClient(commandEnvironment);
    String keyspace = KeyspaceSender.checked(name);
    AdminRequest<KeyspaceInfo> drop =
        AdminRoutes.DROP_KEYSPACE
            .of(keyspace)
            .withParameter("confirm", keyspace)
            .withParameter("keep", keep);
    if (loss.isLost()) {
      drop = drop.withParameter("lost", true);
    }
    Optional<LostShards> lost = Optional.empty();
    if (loss.isLost() && loss.step() != LossOptions.Step.FINISH) {
      client.send(drop.withParameter("dry-run", true)); // a fence can't be taken back
      lost = Optional.of(new LostShards(client, keyspace, loss, commandEnvironment));
    }
    lost.ifPresent(LostShards::announce);
    if (!isConfirmed) {
      confirm(client.send(AdminRoutes.KEYSPACE.of(keyspace)).value());
    }
    lost.ifPresent(LostShards::fence);
    if (loss.step() == LossOptions.Step.SAVE) {
      return;
    }
    AdminAnswer<KeyspaceInfo> dropped =
        new KeyspaceSender(client, commandEnvironment).settled(drop);
    println(dropped.json(), text(dropped.value()));
  }

  private static String text(KeyspaceInfo dropped) {
    String id = dropped.id();
    long hours = dropped.deletedInHours().orElse(0L);
    return hours == 0
        ? "keyspace " + id + " is deleted"
        : "dropped; its data is kept for %s hours. To restore it: kv keyspaces undrop %s"
            .formatted(hours, id);
  }

  private void confirm(KeyspaceInfo keyspace) {
    String shown = keyspace.name();
    commandEnvironment.confirm(
        keep.equals("0h") || keep.equals("0d")
            ? "This deletes all keys of %s for good.".formatted(shown)
            : "This takes all keys of %s away.".formatted(shown),
        shown,
        "dropped");
  }
}
