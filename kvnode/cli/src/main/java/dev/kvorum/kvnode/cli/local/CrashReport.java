package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Prints that a node has died, the end of its log, and how to start it again. */
final class CrashReport {

  private static final int LOG_LINES = 8;

  /** A process that a signal ended has this plus the signal's number as its exit code. */
  private static final int SIGNAL_BASE = 128;

  private final ClusterFolder clusterFolder;
  private final CommandEnvironment commandEnvironment;
  private final Set<Long> told = new HashSet<>();

  CrashReport(ClusterFolder clusterFolder, CommandEnvironment commandEnvironment) {
    this.clusterFolder = clusterFolder;
    this.commandEnvironment = commandEnvironment;
  }

  /**
   * Prints it once for each process.
   *
   * @param exitCode known only where the process was a child of this one
   */
  void print(int number, long pid, Optional<Integer> exitCode) {
    if (!told.add(pid)) {
      return;
    }
    ClusterFolder.NodeFolder node = clusterFolder.node(number);
    commandEnvironment
        .err()
        .println("node " + number + " has died" + exitCode.map(CrashReport::cause).orElse(""));
    List<String> tail = LogTail.of(node.log(), LOG_LINES);
    if (!tail.isEmpty()) {
      commandEnvironment.err().println("  The end of " + node.log() + ":");
      tail.forEach(line -> commandEnvironment.err().println("    " + line));
    }
    commandEnvironment.err().println("  " + advice(node));
  }

  private String advice(ClusterFolder.NodeFolder node) {
    if (node.wasRemoved()) {
      return "The cluster has removed it for good. Add a new node: "
          + PasteableCommands.local(commandEnvironment, "add", clusterFolder);
    }
    return "Start it again: "
        + PasteableCommands.local(commandEnvironment, "start " + node.number(), clusterFolder);
  }

  private static String cause(int exitCode) {
    return exitCode > SIGNAL_BASE
        ? " (signal "
            + (exitCode - SIGNAL_BASE)
            + (exitCode == SIGNAL_BASE + 9 ? ", kill -9 or out of memory" : "")
            + ")"
        : " (exit code " + exitCode + ")";
  }
}
