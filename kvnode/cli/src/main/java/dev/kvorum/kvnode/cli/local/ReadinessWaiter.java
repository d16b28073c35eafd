package dev.kvorum.kvnode.cli.local;

import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.status.AdminResponse;
import dev.kvorum.kvnode.cli.status.ClusterView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Waits until the started nodes are ready, and prints their progress. */
final class ReadinessWaiter {

  private static final Duration ASK_TIMEOUT = Duration.ofMillis(500);
  private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

  private final LocalCluster cluster;
  private final Map<Integer, Process> started;
  private final CommandEnvironment commandEnvironment;
  private final Map<Integer, String> said = new HashMap<>();
  private final Set<Integer> dead = new HashSet<>();
  private final CrashReport crashReport;
  private List<AdminResponse> answers = List.of();

  /**
   * @param started the processes by node, all of this process
   */
  ReadinessWaiter(
      LocalCluster cluster,
      Map<Integer, Process> started,
      CrashReport crashReport,
      CommandEnvironment commandEnvironment) {
    this.cluster = cluster;
    this.started = started;
    this.crashReport = crashReport;
    this.commandEnvironment = commandEnvironment;
  }

  /** How the wait ended. */
  enum End {
    READY,
    ALL_DIED,
    TOO_LATE
  }

  /**
   * Waits until each node is ready, or waits to join a cluster whose other nodes may not run yet.
   */
  End await(Duration timeout) {
    return await(timeout, status -> status.isReady() || status.isWaitingToJoin());
  }

  /** Waits until all nodes serve as members of the cluster. */
  End awaitMembers(Duration timeout) {
    return await(timeout, StatusInfo::isReady);
  }

  private End await(Duration timeout, Predicate<StatusInfo> enough) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (System.nanoTime() - deadline < 0) {
      reportDead();
      if (dead.size() == started.size()) {
        return End.ALL_DIED;
      }
      ask();
      if (isReady(enough)) {
        return End.READY;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return End.TOO_LATE;
  }

  /** The last responses of the nodes that run. */
  List<AdminResponse> answers() {
    return answers;
  }

  private void reportDead() {
    started.forEach(
        (number, process) -> {
          if (!process.isAlive() && dead.add(number)) {
            crashReport.print(number, process.pid(), Optional.of(process.exitValue()));
          }
        });
  }

  private void ask() {
    List<Integer> living =
        started.keySet().stream().filter(number -> !dead.contains(number)).sorted().toList();
    answers = cluster.ask(living, ASK_TIMEOUT);
    for (int i = 0; i < living.size(); i++) {
      if (answers.get(i) instanceof AdminResponse.Success success) {
        reportPhase(living.get(i), success.status());
      }
    }
  }

  /** Prints each phase once. */
  private void reportPhase(int number, StatusInfo status) {
    String phase = status.phase().replace('-', ' ');
    String words = phase + (status.detail().isEmpty() ? "" : ": " + status.detail());
    if (!words.equals(said.put(number, words))) {
      commandEnvironment.err().println("  node " + number + " " + words);
    }
  }

  private boolean isReady(Predicate<StatusInfo> enough) {
    boolean allServe =
        answers.stream()
            .allMatch(
                answer ->
                    answer instanceof AdminResponse.Success success
                        && enough.test(success.status()));
    return allServe && (!isWhole() || shardsAreLed(ClusterView.of(answers)));
  }

  /**
   * Whether all nodes were started. If not, the phase of a node says enough: it is ready only if it
   * knows the leaders of its shards.
   */
  private boolean isWhole() {
    return started.size() == cluster.nodes();
  }

  private static boolean shardsAreLed(ClusterView view) {
    return view.readyNodes() == 0 || view.everyShardHasLeader();
  }
}
