package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.ComparisonInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import dev.kvorum.kvnode.cli.shell.ShellQuoting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code kv shards compare}: compares the replicas of all shards, and waits for the verdict. */
@Command(
    name = "compare",
    description = "Compare the data of all replicas, and name those that differ.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv shards compare",
      "  kv shards compare --json | jq '.shards[].suspects'",
      "",
      "It exits with 0 if all are equal, 1 if some differ, and 3 if not all could be compared.",
      "After Ctrl-C the comparison goes on, and 'kv status' shows its verdict."
    })
final class ShardsCompare extends AdminCommand implements Callable<Integer> {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /**
   * A large shard takes hours, so this counts only while meta has no leader or a change is blocked.
   */
  private static final Duration STALL_MAX = Duration.ofSeconds(30);

  ShardsCompare(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public Integer call() {
    AdminClient client = target.client(commandEnvironment);
    NodeNames names = NodeNames.of(client);
    long round = client.send(AdminRoutes.COMPARE.of()).value().round();
    AdminAnswer<ComparisonInfo> answer =
        new ProgressPoller(commandEnvironment.err(), POLL_INTERVAL)
            .until(poller -> onceEnded(round, client, names, poller));
    ComparisonInfo result = answer.value();
    String kv = ShellQuoting.kv(commandEnvironment);
    print(answer.json(), () -> ComparisonText.result(result, names, kv));
    if (result.isEqual()) {
      return ExitCode.OK.number();
    }
    return (result.isDifferent() ? ExitCode.NOT_FOUND : ExitCode.FAILED).number();
  }

  /** A node that hasn't heard of the round yet still shows the verdict of the last one. */
  private Optional<AdminAnswer<ComparisonInfo>> onceEnded(
      long round, AdminClient client, NodeNames names, ProgressPoller poller) {
    AdminAnswer<ComparisonInfo> answer = poll(client, AdminRoutes.COMPARISON.of());
    ComparisonInfo now = answer.value();
    if (now.round() >= round && !now.running()) {
      return Optional.of(answer);
    }
    ClusterInfo cluster = poll(client, AdminRoutes.CLUSTER.of()).value();
    boolean hasMoved =
        now.round() >= round && poller.print(ComparisonText.progress(now, cluster, names));
    if (hasMoved || !isHeldUp(cluster)) {
      poller.restartClock();
    } else if (poller.hasWaited(STALL_MAX)) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "the comparison waits for a silent node or a blocked operation",
          "It goes on by itself. See: " + ShellQuoting.kv(commandEnvironment) + " status");
    }
    return Optional.empty();
  }

  private static boolean isHeldUp(ClusterInfo cluster) {
    return !cluster.conductorHeard()
        || !cluster.operations().isEmpty() && !cluster.waiting().isEmpty();
  }

  private <A> AdminAnswer<A> poll(AdminClient client, AdminRequest<A> request) {
    return client.poll(
        request, "the comparison", "See: " + ShellQuoting.kv(commandEnvironment) + " status");
  }
}
