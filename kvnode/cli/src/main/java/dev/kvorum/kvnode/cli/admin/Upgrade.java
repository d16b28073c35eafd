package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.UpgradeInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.TextTable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code kv upgrade}: shows how far an upgrade is. */
@Command(
    name = "upgrade",
    description = {
      "Show how far an upgrade to a new version is, and finish it.",
      "",
      "New features of a version work once all nodes run it and the upgrade is finished. That"
          + " happens by itself after a day (finish-upgrade-after); until then the nodes can go"
          + " back to the old version."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv upgrade                            the feature level of each node and of the cluster",
      "  kv upgrade finish                     use what is new now; there is no way back"
    })
public final class Upgrade extends AdminCommand implements Runnable {

  private Upgrade(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  public static CommandLine commandLine(CommandEnvironment commandEnvironment) {
    return new CommandLine(new Upgrade(commandEnvironment))
        .addSubcommand(new UpgradeFinish(commandEnvironment));
  }

  @Override
  public void run() {
    AdminClient client = target.client(commandEnvironment);
    ClusterInfo cluster = client.clusterInfo();
    AdminAnswer<UpgradeInfo> answer = client.send(AdminRoutes.UPGRADE.of());
    print(answer.json(), () -> text(answer.value(), NodeNames.of(client, cluster)));
  }

  private static String text(UpgradeInfo upgrade, NodeNames names) {
    var table = new TextTable("NODE", "FEATURE LEVEL");
    for (UpgradeInfo.Node node : upgrade.nodes()) {
      table.row(names.of(node.id()), node.level().map(String::valueOf).orElse("not connected"));
    }
    return table + "\n" + summary(upgrade) + "\n";
  }

  /** The node that has answered may run an older version than others, and not know their level. */
  static String summary(UpgradeInfo upgrade) {
    int level = upgrade.level();
    int known = upgrade.newestLevel();
    int newest = newestLevel(upgrade);
    if (level >= newest) {
      return "The upgrade is finished: the cluster uses feature level %d.".formatted(level);
    }
    String next =
        known < newest
            ? "The upgrade can't be finished: upgrade the nodes with a lower level first."
            : next(upgrade);
    return "The cluster uses feature level %d, and %d is the newest.\n%s"
        .formatted(level, newest, next);
  }

  static int newestLevel(UpgradeInfo upgrade) {
    return upgrade.nodes().stream()
        .mapToInt(node -> node.level().orElse(0))
        .reduce(upgrade.newestLevel(), Math::max);
  }

  private static String next(UpgradeInfo upgrade) {
    return upgrade
        .obstacle()
        .map(obstacle -> "The upgrade can't be finished: " + obstacle)
        .orElse("The upgrade will be finished by itself; 'kv upgrade finish' does it now.");
  }
}
