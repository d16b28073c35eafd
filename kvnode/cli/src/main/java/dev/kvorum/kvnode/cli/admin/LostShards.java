package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.LossInfo;
import dev.kvorum.client.admin.UndecidedWrites;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import java.util.List;
import java.util.Optional;

/** The lost shards of one keyspace as a command has shown them, and the steps that give them up. */
public final class LostShards {
  private final AdminClient client;
  private final LossOptions options;
  private final CommandEnvironment commandEnvironment;
  private LossInfo loss;
  private Optional<List<String>> givenUpIds = Optional.empty();

  public LostShards(
      AdminTarget target,
      String keyspace,
      LossOptions options,
      CommandEnvironment commandEnvironment) {
    this(target.newestClient(commandEnvironment), keyspace, options, commandEnvironment);
  }

  LostShards(
      AdminClient client,
      String keyspace,
      LossOptions options,
      CommandEnvironment commandEnvironment) {
    this.client = client;
    this.options = options;
    this.commandEnvironment = commandEnvironment;
    loss = client.send(AdminRoutes.LOST_SHARDS.of(KeyspaceSender.checked(keyspace))).value();
  }

  LossInfo info() {
    return loss;
  }

  /** Also names the survivors, if a node tells them. */
  LossText text() {
    try {
      return loss.shards().isEmpty()
          ? new LossText(loss)
          : new LossText(
              loss, Optional.of(client.trySend(AdminRoutes.SURVIVORS.of(loss.id())).value()));
    } catch (CallFailedException _) {
      return new LossText(loss);
    }
  }

  /** Says what will be lost, and throws while a copy may come back. It changes nothing. */
  public void announce() {
    commandEnvironment.err().print(text().losses());
    checkMayFence();
  }

  /** Throws while a copy may come back, or if the undecided writes could not be saved. */
  void checkMayFence() {
    List<String> givenUp = givenUp();
    for (LossInfo.Node node : loss.nodes()) {
      if (!node.dead()) {
        throw refusal(
            node.name() + " has only just fallen silent",
            "Start it, or wait until 'kv nodes list' shows it as dead.");
      }
      if (node.mayReturn() && !givenUp.contains(node.id())) {
        throw refusal(
            node.name() + " may come back with its replicas",
            "Start it. If it is off for good, add" + new LossText(loss).giveUpOptions());
      }
    }
    if (hasShardsToGiveUp()) {
      file().checkWritable();
    }
  }

  /** Throws unless the user types the keyspace's name. */
  void confirm() {
    if (hasShardsToGiveUp() && !isNameTyped()) {
      throw refusal("the name was not typed", "--yes goes on without this question.");
    }
  }

  boolean isNameTyped() {
    String question = "This can't be undone. Type %s to go on: ".formatted(loss.name());
    return loss.name().equals(commandEnvironment.ask(question));
  }

  /**
   * Fences the shards, and saves the writes that they were to decide. Their locks stay. Successors
   * that are being filled are given up too.
   */
  public void fence() {
    if (fenceWithoutSaving(hasFills())) {
      saveUndecided(List.of());
    }
  }

  /** Returns false if somebody has asked for the successors already. */
  boolean fenceWithoutSaving(boolean cancelsFills) {
    LossInfo now = client.send(AdminRoutes.LOST_SHARDS.of(loss.id())).value();
    if (!now.needsDecision() && !cancelsFills) {
      return false;
    }
    if (!now.shards().equals(loss.shards())) {
      throw refusal("other shards or copies would be lost by now", "Run the command again.");
    }
    var body = new AdminBodies.LostShards(loss.shardIds(), givenUp());
    var fence = AdminRoutes.FENCE_LOST_SHARDS.with(body, loss.id());
    client.send(cancelsFills ? fence.withParameter("cancel-fills", true) : fence);
    commandEnvironment.err().println("fenced " + new LossText(loss).shards());
    return true;
  }

  private boolean hasShardsToGiveUp() {
    return loss.needsDecision() || hasFills();
  }

  private boolean hasFills() {
    return loss.shards().stream()
        .anyMatch(shard -> shard.phase().equals("replacing") && !shard.copies().isEmpty());
  }

  /** Reads the lost shards again, after a step of this command has changed them. */
  void refresh() {
    loss = client.send(AdminRoutes.LOST_SHARDS.of(loss.id())).value();
  }

  /**
   * @param sources the ids of the chosen survivors
   */
  void saveUndecided(List<String> sources) {
    AdminRequest<UndecidedWrites> first =
        AdminRoutes.UNDECIDED_WRITES
            .of(loss.id())
            .withParameter("shards", String.join(",", loss.shardIds()));
    file().save(client, withSources(first, sources));
  }

  /**
   * @param sources as for {@link #saveUndecided}
   */
  void askForSuccessors(List<String> sources) {
    var body = new AdminBodies.LostShards(loss.shardIds(), List.of());
    client.send(withSources(AdminRoutes.REPLACE_LOST_SHARDS.with(body, loss.id()), sources));
  }

  private static <A> AdminRequest<A> withSources(AdminRequest<A> request, List<String> sources) {
    return sources.isEmpty()
        ? request
        : request.withParameter("sources", String.join(",", sources));
  }

  /** Returns when empty shards serve in their place. */
  void replace() {
    askForSuccessors(List.of());
    String advice = "It goes on by itself. 'kv status' shows what it waits for.";
    new ProgressPoller(commandEnvironment.err(), KeyspaceSender.POLL_INTERVAL)
        .until(
            poller -> {
              LossInfo now =
                  client
                      .poll(AdminRoutes.LOST_SHARDS.of(loss.id()), "the recovery", advice)
                      .value();
              long left = now.shardIds().stream().filter(loss.shardIds()::contains).count();
              if (left == 0) {
                return Optional.of(now);
              }
              poller.print("empty shards to be created: %d%n".formatted(left));
              if (poller.hasWaited(KeyspaceSender.TIMEOUT)) {
                throw new CommandFailedException(
                    ExitCode.UNKNOWN, "the empty shards don't serve yet", advice);
              }
              return Optional.empty();
            });
  }

  static CommandFailedException refusal(String why, String advice) {
    return new CommandFailedException(ExitCode.FAILED, "nothing was changed: " + why, advice);
  }

  /** Resolved once, so that the fence names the nodes that were announced. */
  private List<String> givenUp() {
    if (givenUpIds.isEmpty()) {
      givenUpIds = Optional.of(resolveGivenUp());
    }
    return givenUpIds.get();
  }

  /** A repeated command may name nodes that are given up already. */
  private List<String> resolveGivenUp() {
    if (options.nodes().isEmpty() || loss.nodes().stream().noneMatch(LossInfo.Node::mayReturn)) {
      return List.of();
    }
    ClusterInfo cluster = client.clusterInfo();
    NodeNames names = NodeNames.of(client, cluster);
    return options.nodes().stream().map(node -> names.id(node, cluster)).toList();
  }

  private UndecidedFile file() {
    return UndecidedFile.of(loss, options.file(), commandEnvironment);
  }
}
