package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.UpgradeInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv upgrade finish}: lets the cluster use the formats of the new version. */
@Command(
    name = "finish",
    description = {
      "Let the cluster use the new features of this version.",
      "",
      "All nodes have to run it. No node can go back to an older version afterwards."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  kv upgrade finish"})
final class UpgradeFinish implements Runnable {

  private final CommandEnvironment commandEnvironment;

  @Mixin private AdminTarget target;

  UpgradeFinish(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    UpgradeInfo upgrade =
        target.client(commandEnvironment).send(AdminRoutes.FINISH_UPGRADE.of()).value();
    // A node of the release before succeeds at once, since it knows no higher level.
    if (upgrade.level() < Upgrade.newestLevel(upgrade)) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "the upgrade can't be finished: the cluster stays at feature level " + upgrade.level(),
          "Upgrade the nodes with a lower level first. 'kv upgrade' lists them.");
    }
    commandEnvironment
        .out()
        .printf(
            "the cluster uses feature level %s; older versions can't join it any more%n",
            upgrade.level());
  }
}
