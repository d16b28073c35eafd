package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options with which a command gives up the lost shards of a keyspace. */
public final class LossOptions {
  /**
   * {@code kubectl kv} runs a command in two steps, so that it has the file before locks are
   * dropped.
   */
  enum Step {
    ALL,
    SAVE,
    FINISH
  }

  @Option(
      names = "--lost",
      description = "Give up the shards that have lost their majority, with their keys.")
  private boolean isLost;

  @Option(
      names = "--give-up",
      paramLabel = "NODE",
      description =
          "A dead node with lost replicas that must never come back with its disk. May be repeated.")
  private List<String> nodes = new ArrayList<>();

  @Option(
      names = "--save-to",
      paramLabel = "FILE",
      description =
          "When shards are given up: a new file for the writes of undecided transactions, or - for standard output. Default: undecided-NAME-TIME.ndjson.")
  private Optional<String> file = Optional.empty();

  @Option(names = "--step", hidden = true)
  private Step step = Step.ALL;

  /** Throws if the other options are given without {@code --lost}. */
  public boolean isLost() {
    if (!isLost && (!nodes.isEmpty() || file.isPresent())) {
      throw CommandFailedException.usage("--give-up and --save-to need --lost", "");
    }
    return isLost;
  }

  /** Beside {@code --from-survivors}, {@code --lost} lets hashes without a survivor go on empty. */
  boolean allowsGaps() {
    return isLost;
  }

  List<String> nodes() {
    return nodes;
  }

  Optional<String> file() {
    return file;
  }

  Step step() {
    return step;
  }
}
