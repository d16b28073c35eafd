package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ErrorListener;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import dev.kvorum.kvnode.cli.shell.VerbGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code kv backup}: makes, checks and restores backups. */
@Command(
    name = "backup",
    description = {
      "Make, check and restore backups.",
      "",
      "A backup has what all shards held at one moment, as files that zcat reads. It is verified when"
          + " it was read back and has the sums that the nodes computed. Leaderless keyspaces are not of one moment."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup create --to /backups --keep 14",
      "  kv backup list --in /backups",
      "  kv backup cat latest --in /backups | head",
      "  kv backup restore latest --in /backups --keyspace orders --as orders-old",
      "",
      "For s3://bucket/prefix: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, and",
      "AWS_ENDPOINT_URL for another store than Amazon's."
    })
public final class Backup extends VerbGroup implements ErrorListener {

  private final CommandEnvironment commandEnvironment;

  private Backup(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  public static CommandLine commandLine(CommandEnvironment commandEnvironment, NodeProgram node) {
    return new CommandLine(new Backup(commandEnvironment))
        .addSubcommand(new BackupCreate(commandEnvironment, node.version()))
        .addSubcommand(new BackupList(commandEnvironment))
        .addSubcommand(new BackupVerify(commandEnvironment, node.version()))
        .addSubcommand(new BackupCat(commandEnvironment))
        .addSubcommand(new BackupRestore(commandEnvironment))
        .addSubcommand(new BackupSalvage(commandEnvironment, node))
        .addSubcommand(new BackupPlan(commandEnvironment));
  }

  @Override
  public void failed(String error, String advice) {
    TerminationMessage.writeError(commandEnvironment, error, advice);
  }
}
