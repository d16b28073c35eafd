package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.text.TimeText;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv keyspaces copy}: a restore whose rows come from a running cluster. */
@Command(
    name = "copy",
    description = "Make a keyspace from another one, in this cluster or in another.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv keyspaces copy orders --as orders-test",
      "  kv keyspaces copy orders --from https://a.example:9443",
      "  kv keyspaces copy orders --engine lmdb --replace      after 'kv keyspaces set --read-only'",
      "",
      "The copy has the keys, ETags and expiry times of one moment. It serves once its sum is that of the original. The name must be free, or that of a keyspace that was never written, whose engine and replicas the copy then gets. Otherwise it gets those of the original.",
      "",
      SourceCluster.CREDENTIALS
    })
public final class KeyspacesCopy implements Runnable {
  private final CommandEnvironment commandEnvironment;

  @Parameters(paramLabel = "NAME", description = "The original.")
  private String name;

  @Option(names = "--from", paramLabel = "URLS", description = SourceCluster.FROM)
  private Optional<String> from = Optional.empty();

  @Mixin private RestoreOptions options;
  @Mixin private AdminTarget target;
  @Mixin private Output output;

  public KeyspacesCopy(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    RestoreOptions.checkName(name);
    options.checkUsage(name);
    options.checkNames(List.of(options.name(name)));
    try (var admin = new BackupClient(target, commandEnvironment);
        var source = SourceCluster.of(from, target, commandEnvironment)) {
      ClusterInfo here = admin.read(AdminRoutes.CLUSTER.of());
      copy(source, admin, here);
    } catch (IOException | DamagedBackupException e) {
      throw BackupFailures.failed(BackupFailures.describe(e), "");
    }
  }

  private void copy(SourceCluster source, BackupClient admin, ClusterInfo here)
      throws IOException, DamagedBackupException {
    PrintStream err = commandEnvironment.err();
    boolean isStill = isStill(source.keyspace(name));
    var report = new RestoreReport(commandEnvironment, output);
    try (ClusterCut cut =
        source.ask(client -> ClusterCut.make(client, List.of(name), Optional.empty(), err))) {
      boolean replacesItself =
          cut.cut().cluster().equals(here.clusterId())
              && options.name(name).equals(name)
              && options.mayReplace();
      if (replacesItself && !isStill) {
        throw BackupFailures.failed(
            "keyspace %s takes writes, which its copy would lose".formatted(name),
            "Stop them first: kv keyspaces set %s --read-only".formatted(name));
      }
      CutKeyspace keyspace =
          new SupportedSettings(admin, options, report).of(cut.cut().keyspaces().getFirst());
      var copy = new CutCopy(source, cut, keyspace);
      // Clients may repeat their last writes in the copy of a read-only keyspace.
      boolean takesOver = isStill && !keyspace.isLeaderless();
      boolean takesRecords =
          takesOver && admin.read(AdminRoutes.UPGRADE.of()).level() >= FeatureLevel.STANDBYS;
      Restore.Result<CutCopy> result =
          new RestoreSequence(admin, options, Optional.empty(), report, err)
              .one(
                  copy,
                  id -> {
                    if (takesRecords) {
                      copy.sendRetryRecords(admin, id);
                    }
                    if (replacesItself) {
                      checkUnchanged(here, admin.read(AdminRoutes.CLUSTER.of()));
                    }
                  });
      if (takesOver && !takesRecords) {
        report.warn(
            "a write that a client repeats in the copy counts again, because this cluster has an older feature level");
      }
      if (!isStill) {
        report.warn(
            "the original is not read-only, so the copy lacks its writes since "
                + TimeText.date(cut.cut().atMillis()));
      }
      report.copied(result);
    }
  }

  /**
   * Somebody may have let the original take writes before meta knew of the copy. Each change of a
   * shard's settings raises its epoch.
   */
  private void checkUnchanged(ClusterInfo before, ClusterInfo now) {
    if (now.keyspace(name).filter(KeyspacesCopy::isStill).isEmpty()
        || !epochs(before).equals(epochs(now))) {
      throw BackupFailures.failed(
          "keyspace %s was changed meanwhile, and its copy may lack writes".formatted(name),
          "Nothing was replaced. Keep it read-only, and change none of its settings until the copy has ended.");
    }
  }

  private List<Long> epochs(ClusterInfo cluster) {
    return cluster.shards().stream()
        .filter(shard -> shard.keyspace().equals(name))
        .map(ClusterInfo.Shard::epoch)
        .toList();
  }

  private static boolean isStill(KeyspaceInfo keyspace) {
    return keyspace.readOnly() && keyspace.phase().equals("active");
  }
}
