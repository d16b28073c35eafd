package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv keyspaces recover}. */
@Command(
    name = "recover",
    description =
        "Show the lost shards of a keyspace; go on from their surviving replicas, or with empty shards.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv keyspaces recover cache            show what is lost, and the ways out",
      "  kv keyspaces recover orders --from-survivors --give-up node3 --give-up node4",
      "  kv keyspaces recover cache --lost --give-up node2",
      "",
      "Transactions whose decision is lost are aborted, and their writes saved to a file."
    })
final class KeyspacesRecover implements Runnable {
  private final CommandEnvironment commandEnvironment;

  @Parameters(paramLabel = "NAME", description = "Name or id of the keyspace.")
  private String name;

  @Option(
      names = "--from-survivors",
      description =
          "Go on from the newest surviving replica of each lost shard. Later writes are lost. With --lost, hashes without a survivor go on empty.")
  private boolean usesSurvivors;

  @Mixin private LossOptions options;

  @Option(
      names = "--fence-only",
      description =
          "With --lost: leave the shards out of service, for a restore that replaces the keyspace.")
  private boolean onlyFences;

  @Option(names = "--yes", description = "Don't ask.")
  private boolean isConfirmed;

  @Mixin private AdminTarget target;

  KeyspacesRecover(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    if (usesSurvivors && onlyFences) {
      throw CommandFailedException.usage("--fence-only can't go with --from-survivors", "");
    }
    boolean hasConsent = usesSurvivors || options.isLost();
    AdminClient client = target.newestClient(commandEnvironment);
    var lost = new LostShards(client, name, options, commandEnvironment);
    boolean hasLosses = !lost.info().shards().isEmpty();
    Optional<String> obstacle = obstacle(hasConsent, lost).filter(_ -> hasLosses);
    if (obstacle.isPresent()) {
      LossText text = lost.text();
      commandEnvironment.err().print(text.lossesWithSurvivors());
      throw lost.info().needsDecision()
          ? LostShards.refusal(obstacle.get(), text.waysOut())
          : new CommandFailedException(
              ExitCode.FAILED, "the new shards don't serve yet", "The recovery goes on by itself.");
    }
    if (usesSurvivors && hasLosses) {
      new SurvivorRecovery(client, lost, options, isConfirmed, commandEnvironment).run();
    } else {
      goOnEmpty(lost, hasLosses);
    }
  }

  private void goOnEmpty(LostShards lost, boolean hasLosses) {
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
              "keyspace %s goes on without the keys of %s%n",
              lost.info().name(), new LossText(lost.info()).shards());
    }
  }

  private Optional<String> obstacle(boolean hasConsent, LostShards lost) {
    if (!hasConsent) {
      return Optional.of("only --from-survivors or --lost gives shards up");
    }
    if (lost.info().closed()) {
      return Optional.of("the keyspace is closed");
    }
    return !onlyFences && !usesSurvivors && lost.text().hasCopies()
        ? Optional.of("only a shard without any replica goes on empty")
        : Optional.empty();
  }
}
