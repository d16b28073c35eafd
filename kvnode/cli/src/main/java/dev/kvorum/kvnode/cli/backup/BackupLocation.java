package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.FolderArguments;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that say where backups are, and which key they have. */
abstract class BackupLocation {

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description =
          "The key that encrypts the backup: 32 bytes, also in hexadecimal or base64. Else KV_BACKUP_KEY has the key itself.")
  private Optional<Path> keyFile = Optional.empty();

  abstract String url();

  abstract Path folder(FolderArguments paths);

  void use(CommandEnvironment commandEnvironment, BackupRepository.Work work) {
    var paths = new FolderArguments(commandEnvironment);
    BackupRepository.use(
        BackupTargets.isPath(url()) ? folder(paths).toString() : url(),
        keyFile,
        commandEnvironment,
        work);
  }

  /** Of a verb that writes a backup. */
  static final class To extends BackupLocation {

    @Option(names = "--to", required = true, paramLabel = "PLACE", description = BackupTargets.FORM)
    private String url;

    @Override
    String url() {
      return url;
    }

    @Override
    Path folder(FolderArguments paths) {
      FolderArguments.refuseRemote("--to", url);
      return paths.resolve("--to", url);
    }
  }

  /** Of a verb that reads backups. */
  static final class In extends BackupLocation {

    @Option(names = "--in", required = true, paramLabel = "PLACE", description = BackupTargets.FORM)
    private String url;

    @Override
    String url() {
      return url;
    }

    @Override
    Path folder(FolderArguments paths) {
      return paths.resolve("--in", url);
    }
  }
}
