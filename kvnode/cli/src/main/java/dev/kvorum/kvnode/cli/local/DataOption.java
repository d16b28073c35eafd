package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.FolderArguments;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The folder of the cluster, for {@code kv local} and all its verbs. */
final class DataOption {

  @Option(
      names = "--data",
      paramLabel = "FOLDER",
      defaultValue = "./data",
      scope = ScopeType.INHERIT,
      description = "The cluster's folder. Default: ${DEFAULT-VALUE}.")
  private String text;

  private final FolderArguments paths;

  /** Resolved once, so that a warning is printed once. */
  private @Nullable Path data;

  DataOption(FolderArguments paths) {
    this.paths = paths;
  }

  /** Refuses obvious mistakes: an empty name, and a folder inside that of a cluster. */
  ClusterFolder folder() {
    if (text.isEmpty()) {
      throw new CommandFailedException(
          ExitCode.USAGE, "--data is empty", "Give the name of a folder.");
    }
    if (data == null) {
      data = paths.resolve("--data", text);
    }
    Path around = data.toAbsolutePath().normalize().getParent();
    if (around != null && Files.exists(new ClusterFolder(around).localFile())) {
      throw new CommandFailedException(
          ExitCode.USAGE,
          data + " is inside the folder of the cluster in " + around,
          "Name that one, or for another cluster a folder elsewhere.");
    }
    return new ClusterFolder(data);
  }
}
