package dev.kvorum.kvnode.cli.backup;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The user's choice among salvaged disks, for {@link DiskChoice}. */
final class PreferOption {

  @Option(
      names = "--prefer",
      paramLabel = "ID",
      split = ",",
      description =
          "The salvaged disk that wins where the disks contradict each other. If you name several, an earlier one wins over a later one.")
  private List<String> ids = new ArrayList<>();

  List<String> ids() {
    return ids;
  }
}
