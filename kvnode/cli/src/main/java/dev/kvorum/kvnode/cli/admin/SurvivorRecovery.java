package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.LossInfo;
import dev.kvorum.client.admin.SurvivorInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import java.util.List;
import java.util.Optional;

/** The steps of {@code kv keyspaces recover --from-survivors}. Each of them may be repeated. */
record SurvivorRecovery(
    AdminClient client,
    LostShards lost,
    LossOptions options,
    boolean isConfirmed,
    CommandEnvironment commandEnvironment) {

  private static final String AGAIN =
      "The shards stay fenced, and their survivors are kept. Run the command again.";

  void run() {
    SurvivorInfo forecast = client.send(AdminRoutes.SURVIVORS.of(lost.info().id())).value();
    var text = new LossText(lost.info(), Optional.of(forecast));
    var plan = new SurvivorText(forecast);
    if (options.step() != LossOptions.Step.FINISH) {
      commandEnvironment.err().print(text.lossesWithSurvivors());
      if (forecast.leaderless()) {
        throw LostShards.refusal("a leaderless shard can't go on from a survivor", text.waysOut());
      }
      if (lost.info().needsDecision()) {
        getConsent(plan, text);
        plan = fenceAndChoose(plan);
      }
    }
    if (options.step() != LossOptions.Step.SAVE) {
      lost.askForSuccessors(plan.sources());
      new FillWatch(client, lost.info(), commandEnvironment).await();
      commandEnvironment
          .err()
          .printf(
              "keyspace %s serves all its hashes again%s%n",
              lost.info().name(), plan.hasGaps() ? ", those without a survivor empty" : "");
    }
  }

  private void getConsent(SurvivorText plan, LossText text) {
    if (plan.hasGaps() && !options.allowsGaps()) {
      throw LostShards.refusal(
          "no usable replica is left for some hashes, and only --lost gives their keys up",
          text.waysOut());
    }
    commandEnvironment.err().print(SurvivorText.RISKS + text.deletions());
    lost.checkMayFence();
    lost.info().nodes().stream()
        .filter(LossInfo.Node::mayReturn)
        .forEach(
            node -> commandEnvironment.err().println(node.name() + " will be given up for good."));
    if (!isConfirmed) {
      lost.confirm();
    }
  }

  /** Returns the choice for which the undecided writes are saved. */
  private SurvivorText fenceAndChoose(SurvivorText announced) {
    if (!lost.fenceWithoutSaving(false)) {
      return announced;
    }
    List<String> fenced = lost.info().shardIds();
    awaitSettled();
    client.send(
        AdminRoutes.CHOOSE_SURVIVORS.with(
            new AdminBodies.LostShards(fenced, List.of()), lost.info().id()));
    lost.refresh();
    var chosen = new SurvivorText(survivors());
    if (!chosen.choosesAs(announced)) {
      confirmOther(chosen, announced);
    }
    lost.saveUndecided(chosen.sources());
    return chosen;
  }

  private void awaitSettled() {
    new ProgressPoller(commandEnvironment.err(), KeyspaceSender.POLL_INTERVAL)
        .until(
            poller -> {
              SurvivorInfo now = survivors();
              if (!now.parts().stream().allMatch(part -> isKnown(part.shard()))) {
                throw new CommandFailedException(
                    ExitCode.FAILED, "more shards are lost by now", AGAIN);
              }
              poller.print("the survivors apply their logs\n");
              if (poller.hasWaited(KeyspaceSender.TIMEOUT)) {
                throw new CommandFailedException(
                    ExitCode.FAILED, "a survivor's node still starts, or applies its log", AGAIN);
              }
              return Optional.of(now).filter(SurvivorInfo::settled);
            });
  }

  private boolean isKnown(String shard) {
    return lost.info().shardIds().contains(shard);
  }

  /** The end of a log may have a split or a merge, or a survivor may turn out to be damaged. */
  private void confirmOther(SurvivorText chosen, SurvivorText announced) {
    commandEnvironment.err().println("with their whole logs applied, the survivors give this:");
    chosen.lines().forEach(commandEnvironment.err()::println);
    if (chosen.hasGapsBeyond(announced)) {
      throw new CommandFailedException(
          ExitCode.FAILED, "hashes that seemed to survive have no usable replica", AGAIN);
    }
    if (!isConfirmed && !lost.isNameTyped()) {
      throw new CommandFailedException(ExitCode.FAILED, "the name was not typed", AGAIN);
    }
  }

  private SurvivorInfo survivors() {
    return client.poll(AdminRoutes.SURVIVORS.of(lost.info().id()), "the recovery", AGAIN).value();
  }
}
