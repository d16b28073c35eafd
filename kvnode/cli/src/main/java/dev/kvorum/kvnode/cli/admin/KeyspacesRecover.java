package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv keyspaces recover}. */
@Command(
    name = "recover",
    description =
        "Show the lost shards of a keyspace; with --lost, go on with empty ones in their place.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv keyspaces recover cache            show what is lost, and the ways out",
      "  kv keyspaces recover cache --lost --give-up node2",
      "",
      "Transactions that a lost shard was to decide are aborted, and their writes saved to a file."
    })
final class KeyspacesRecover implements Callable<Integer> {
  private final CommandEnvironment commandEnvironment;

  @Parameters(paramLabel = "NAME", description = "Name or id of the keyspace.")
  private String name;

  @Mixin private LossOptions options;

  @Option(
      names = "--fence-only",
      description =
          "With --lost: leave the shards out of service, for a restore that replaces the keyspace.")
  private boolean onlyFences;

  @Option(names = "--yes", description = "Don't ask.")
  private boolean isConfirmed;

  @Mixin private AdminTarget target;
  @Mixin private HelpOption help;

  KeyspacesRecover(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    boolean isLost = options.isLost();
    var lost = new LostShards(target, name, options, commandEnvironment);
    var text = new LossText(lost.info());
    boolean hasLosses = !lost.info().shards().isEmpty();
    Optional<String> obstacle = obstacle(isLost, text).filter(_ -> hasLosses);
    if (obstacle.isPresent()) {
      commandEnvironment.err().print(text.losses());
      throw LostShards.refusal(obstacle.get(), text.waysOut());
    }
    if (options.step() != LossOptions.Step.FINISH) {
      lost.announce();
      if (!isConfirmed) {
        lost.confirm();
      }
      lost.fence();
    }
    if (hasLosses && !onlyFences && options.step() != LossOptions.Step.SAVE) {
      lost.replace();
      commandEnvironment
          .err()
          .printf(
              "keyspace %s goes on without the keys of %s%n", lost.info().name(), text.shards());
    }
    return ExitCode.OK.number();
  }

  private Optional<String> obstacle(boolean isLost, LossText text) {
    if (!isLost) {
      return Optional.of("only --lost gives shards up");
    }
    if (text.loss().closed()) {
      return Optional.of("the keyspace is closed");
    }
    return text.hasCopies() && !onlyFences
        ? Optional.of("only a shard without any replica goes on empty")
        : Optional.empty();
  }
}
